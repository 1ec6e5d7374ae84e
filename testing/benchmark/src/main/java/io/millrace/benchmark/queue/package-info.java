/// Rows for share groups.
@NullMarked
package io.millrace.benchmark.queue;

import org.jspecify.annotations.NullMarked;
