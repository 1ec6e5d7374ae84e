/// Keeps the latest small appends in memory for readers at a file's end. The real and the simulated
/// files both use it.
@NullMarked
package io.millrace.runtime.cache;

import org.jspecify.annotations.NullMarked;
