/// Runners that write and read prebuilt batches, so that the broker and not the client is measured.
@NullMarked
package io.millrace.benchmark.batch;

import org.jspecify.annotations.NullMarked;
