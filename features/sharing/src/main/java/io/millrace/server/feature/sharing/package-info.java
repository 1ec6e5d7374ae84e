/// Connects share groups to a broker.
@NullMarked
package io.millrace.server.feature.sharing;

import org.jspecify.annotations.NullMarked;
