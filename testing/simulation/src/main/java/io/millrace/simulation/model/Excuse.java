package io.millrace.simulation.model;

/// The reasons for which the model accepts a missing record, or suspends a rule. A run reports the
/// count of each, and `ExcuseMutants` plants a bug beside each.
public enum Excuse implements Outcome {
  // These count acknowledged records.

  /// The topic was created with compaction, and a later record has the key.
  REPLACED,
  /// The retention that the topic was created with has reached the record.
  EXPIRED,
  /// A preset's trim covered its offset. Presets do not use the trash.
  TRIMMED,
  /// A command removed it, and a later one purged the trash.
  PURGED,
  /// A command removed it, and a broker with a nearly full disk has reported its eviction.
  EVICTED,
  /// A command removed it, and a fault has destroyed its last copy or damaged all remaining ones.
  DESTROYED,
  /// A command separated it from the marker of its transaction.
  MARKER_LOST,
  /// It was committed after the backup to which all disks returned.
  UNDONE,
  /// Remote compaction replaced it with a record that was undone, which `health` reports.
  KEY_MISSING,
  /// A restore undid a healing or a deletion that had removed its remote segment, which the cluster
  /// reports.
  UNREADABLE,
  /// The store still has it, but a restore has undone its partition or a command on its topic.
  UNLISTED_REMOTE,

  // These count the entries, partitions, clients or offsets for which a rule was suspended.

  /// An entry of the trash cannot be restored after damage to one of its partitions.
  FAILED_RESTORE,
  /// A leader lacks committed records, once for each unclean election of its partition.
  UNCLEAN_LEADER,
  /// The replicas of a mirror differ, just after its link had a reason to truncate it.
  MIRROR_TRUNCATION,
  /// An offset that a client has seen is used again, after one of the [Rewinds].
  REUSED_OFFSET,
  /// A producer gets a sequence error after a rewind, or after the removal of its last batch.
  LOST_PRODUCER,
  /// A valid request gets an error that is not retriable, because of a link, a command, a clock or
  /// a restore.
  REFUSAL,
  /// Fencing and stable offsets are not checked after a switch, a command or a restore.
  TRANSACTION_STATE,
  /// A group's offsets or generations change through a command, a rewind or a restore.
  CHANGED_GROUP,
  /// A group skips a record that a trim or compaction had removed from its leader.
  REMOVED_UNREAD,
  /// A group skips records because of one of the [LateCommits].
  LATE_COMMIT,
  /// A group skips records of a partition that was added while its coordinator was unavailable.
  UNCOORDINATED_GROWTH,
  /// The RPO omits the records of a source leader whose election a cut may hide.
  HIDDEN_ELECTION,
  /// The single writer, the recovery of links and the exactness of their reports are not checked
  /// after a departure from the runbooks.
  OUTSIDE_RUNBOOK,
  /// A step has replaced or blocked a topic or its side topic. The topic need not accept writes in
  /// the end, and a report need not match its side topic.
  UNUSABLE_TOPIC,
  /// A side topic has a mirrored record, or a report is uncertain, because a trim or compaction has
  /// removed the records that healing would compare.
  UNCOMPARED_TAIL,
  /// The RPO covers a record that a restore or a healing may have removed from the source.
  TRUNCATED_SOURCE,
  /// A link reports a problem that a command or a restore explains. Its partitions may then differ
  /// from their source in unstable or undone records.
  LINK_WARNING,
  /// A tiered partition is not compared with its committed batches, because a rewind or a restore
  /// has changed them. After tiering was disabled, its deletions are not.
  UNKNOWN_HISTORY,
  /// The objects of a partition stay, because a restore has undone its creation or its tiering.
  UNLISTED_OBJECTS,
  /// A node stops, or fails a request, while a fault affects its disk or its files.
  NODE_FAILURE,
  /// A batch has a wrong checksum, or a segment cannot be parsed, after a flipped bit.
  CORRUPT_BATCH,
  /// A node closes a connection while its metadata is stale, or delays an `acks=1` write while a
  /// fault may have ended its lease.
  ISOLATED_NODE;

  public boolean countsRecords() {
    return compareTo(UNLISTED_REMOTE) <= 0;
  }
}
