/// Explores thread schedules, which the single-threaded simulator cannot.
@NullMarked
package io.millrace.concurrency;

import org.jspecify.annotations.NullMarked;
