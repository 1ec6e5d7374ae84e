/// A call of a browser: who makes it, what it asks, and the way back.
@NullMarked
package io.millrace.console.call;

import org.jspecify.annotations.NullMarked;
