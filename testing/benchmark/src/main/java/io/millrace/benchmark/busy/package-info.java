/// Runners that measure one client while others keep the node busy.
@NullMarked
package io.millrace.benchmark.busy;

import org.jspecify.annotations.NullMarked;
