/// The published comparison: its rows, the turns that brokers take in them, and the files that show
/// the results. Every file is a function of the recorded attempts.
@NullMarked
package io.millrace.benchmark.publish;

import org.jspecify.annotations.NullMarked;
