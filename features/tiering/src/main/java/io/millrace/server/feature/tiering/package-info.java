/// Connects the module `tiering` to a broker.
@NullMarked
package io.millrace.server.feature.tiering;

import org.jspecify.annotations.NullMarked;
