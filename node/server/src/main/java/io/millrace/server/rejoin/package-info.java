/// Returns a restarted broker to the ISRs and to its leaderships, as fast as it can serve them.
@NullMarked
package io.millrace.server.rejoin;

import org.jspecify.annotations.NullMarked;
