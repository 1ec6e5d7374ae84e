/// Fits the CPU model of `millrace size` to measured loads, and checks it on other loads.
@NullMarked
package io.millrace.benchmark.sizing;

import org.jspecify.annotations.NullMarked;
