/// Configures, checks and repairs change data captures.
@NullMarked
package io.millrace.connect.cdc;

import org.jspecify.annotations.NullMarked;
