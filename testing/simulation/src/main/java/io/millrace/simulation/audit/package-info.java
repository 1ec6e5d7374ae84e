/// Invariants over what clients were promised and what they read, a class each, and the ledgers
/// that hold both. Nothing here sends, draws randomness or changes anything.
///
/// Jepsen's anomalies are found by other names here: *lost write* breaks [AcknowledgedStays],
/// *inconsistent offsets* [OffsetsAgree], *duplicate* [StoredOnceInOrder], *poll skip*
/// [NoPollSkip]. Those of transactions have Jepsen's names.
@NullMarked
package io.millrace.simulation.audit;

import org.jspecify.annotations.NullMarked;
