/// The stored definition and state of a link, and the messages about it.
///
/// ## Stored format
///
/// Links store their state in metadata tables (`io.millrace.metadata.table`). Kafka drops them, so
/// `create` requires support on all nodes, and the controller refuses other brokers while a
/// read-only or leased topic exists.
///
/// | table | key | value |
/// |---|---|---|
/// | `links` | link name | `Link` as JSON |
/// | `topics` | topic name | the fields of `LinkedTopic`, separated by spaces. The link is `NAME/deleted` if a later link of that name does not have the topic |
/// | `tails` | link, topic id, partition, offset, leader epoch | `SavedTail` as JSON |
/// | `promotions` | topic id, chunk number | the leader epoch of the last promotion, then pairs of partition and switch offset |
/// | `formerly-compacted` | topic id | `true`: a link has turned off the topic's compaction |
/// | `undone-compactions` | topic id | the leader epoch of the demotion, and whether only the former primary compacted the topic then |
/// | `new-copies` | topic id, partition | when the partition was last copied again for missed tombstones, that time at the source, and the last of those that this cluster has followed |
/// | `caught-up` | topic id | when the mirror was created or, if compacted, last complete, in milliseconds since the epoch |
/// | `cuts` | link, a topic id or a word, chunk number | the closed cut; see `CutStore` and `PartitionCut` |
/// | `leases`, `leased` | link and both cluster ids; topic id | `Lease` as JSON; the key of the topic's lease |
/// | `grants` | the key of a lease, alone or with a broker id | the holder that the witness knows; a random value that makes each grant a write |
/// | `acls`, `quotas` | the copied item as JSON | link name |
/// | `ledger`; `history` | link; link and sequence | the last `LedgerEntry` as JSON; the earlier ones |
/// | `switches` | link, sequence, chunk number | `SwitchOffsets` as JSON |
/// | `gaps` | link, topic id, partition | an array of `LinkGap` |
/// | `recopies` | the same | the offset that the partition had before it was emptied |
/// | `started` | link, topic id | present once all partitions have been fetched |
/// | `remote-commits` | link | `RemoteCommit` as JSON |
/// | `sources` | link | `SourceFacts` as JSON |
/// | `mirrors` | link and the mirror's identity | at a source: the definition, and its own decisions at that mirror's last heartbeat |
/// | `groups` | link, group | its `Ownership`; no row if the link owns it |
/// | `adoptions` | topic id | the leader epoch since which an offset without the mark of a copy is a client's |
/// | `group-settings` | the setting as JSON | the link that has copied it |
/// | `uncopied-acls`, `-quotas`, `-group-settings` | link, item | `shared` or `revoked` |
/// | `baseline-comparisons` | link, table | the leader epoch of the last demotion that was compared |
/// | `source-users`; `source-checks` | link and user; link, check and resource | the clusters that have it; a `Risk` as JSON |
/// | `side-topics` | topic id | its name |
///
/// An earlier release changes a link without its ledger. The mismatch becomes an entry with an
/// unknown cause. A link without an incarnation adopts that of its remote once they have a topic id
/// in common. Requests have the ledger's fields only if the receiver has sent tag 10004.
@NullMarked
package io.millrace.linking.state;

import org.jspecify.annotations.NullMarked;
