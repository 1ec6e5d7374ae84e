/// Malformed requests for tests, from a seed: requests of every API in every version, made from the
/// protocol's schemas, and ways to break them. What must follow is an answer or a closed
/// connection; never a fault of ours, a hang, a leak, or memory that the input's size does not
/// justify.
///
/// Tests, `millrace sim` and `millrace bench` send it; no node uses this package.
/// `docs/decisions/0008-protocol-fuzzer.md` says why the mutations are our own.
@NullMarked
package io.millrace.fuzz;

import org.jspecify.annotations.NullMarked;
