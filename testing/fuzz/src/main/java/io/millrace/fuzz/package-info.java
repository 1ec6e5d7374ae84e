/// Malformed requests for tests, from a seed: requests of every API in every version, made from the
/// protocol's schemas, and ways to break them. What must follow is an answer or a closed
/// connection; never a fault of ours, a hang, a leak, or memory that the input's size does not
/// justify.
///
/// Tests, `millrace sim` and `millrace bench` send it; no node uses this package.
///
/// The mutations are our own. jqwik generates well-typed values instead of almost valid bytes, and
/// Jazzer's agent changes the virtual time and the allocation that the tests measure. Checksums are
/// recomputed, so that a mutation reaches the code behind them. The build uses a fixed seed, and
/// `-Pfuzz-long` new ones. Each finding gets a test, or an entry in `fuzz/requests.txt`.
@NullMarked
package io.millrace.fuzz;

import org.jspecify.annotations.NullMarked;
