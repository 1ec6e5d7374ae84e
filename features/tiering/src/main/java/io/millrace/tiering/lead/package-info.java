/// What the leader of a tiered partition does: upload, expire, compact and collect garbage. Control
/// plane.
///
/// [Leadership] runs its duties in rounds, one task at a time. Each duty decides anew from the log
/// and the catalog, so the next leader continues wherever this one ends.
///
/// ```
///           Upload            Expiry, a trim             expired or erased
///  uploading -----> live ------------------------> retired -------------> discarded ---> deleted
///      |             |   replaced by Compactions or StagedPrefix              ^   no manifest
///      +-------------+--------------------------------------------------------+   lists it
///       failed
///
///  LiveCollection --+  facts                  verdicts                   the catalog,
///                   +--------> Garbage.find ----------> Collector -----> the store
///  DeletedTopics ---+
/// ```
///
/// The facts are replicated: the catalog, the metadata and the store. A broker's own trash can only
/// delay a deletion. A fact in doubt is a [Garbage.Stop], which costs storage and no data.
///
/// Invariants:
///
/// - L1: A live segment is discarded only if others serve its offsets, if they lie below the log
///   start of every electable replica, or if a link copies them again. Disabling tiering discards
///   the rest only while all replicas are in sync.
/// - L2: The catalog names a segment before its upload, and discards it before its deletion.
/// - L3: The objects of a segment stay as long as the manifest lists it as readable.
/// - L4: Only the cluster that owns a partition changes its objects.
/// - L5: A retired segment stays for `trash.retention.ms`, unless its records are erased.
/// - L6: A topic's objects are deleted only after its proven deletion has left the trash.
/// - L7: An object that the catalog lacks is deleted only if it was unreferenced in two listings, a
///   grace period apart. A stale listing therefore only delays that.
/// - L8: Expiry removes only segments beyond `retention.ms` or `retention.bytes`.
/// - L9: A manifest is written only from a catalog that was compared with the previous one
///   ([Gaps]).
/// - L10: A record is missing from the live segments only if they hold its replacement and that
///   record's commit marker. The store alone therefore holds a past state of the partition.
/// - L11: A recovered segment counts as a copy of local records only after a comparison with them.
///   A manifest that fails it is replaced before the next upload.
///
/// L1 to L3, L6 and L8 to L10 are asserted. The simulator has a planted bug for each stop.
@NullMarked
package io.millrace.tiering.lead;

import org.jspecify.annotations.NullMarked;
