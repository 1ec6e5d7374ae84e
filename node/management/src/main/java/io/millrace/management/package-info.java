/// Handlers of the broker's built-in management operations. They run on the `management` loop.
@NullMarked
package io.millrace.management;

import org.jspecify.annotations.NullMarked;
