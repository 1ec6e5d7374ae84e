package io.millrace.trash;

import io.millrace.log.history.TruncationReason;

/// Why an item is in the trash. Items yield their space in this order. The names are stored.

public enum TrashCause {
  TRIM,
  RETENTION,
  COMPACTION,
  /// The records after a corrupt range, which a follower fetches again.
  CORRUPTION,
  UNCLEAN_ELECTION,
  TOPIC_DELETION,
  /// The topic disappeared while this broker was down, and the metadata records no deletion.
  MISSED_DELETION,
  /// See [TruncationReason#CONFLICT].
  CONFLICT,
  /// Remote records that the log lacks, after compaction may have removed their earlier values.
  REMOTE_CONFLICT,
  /// A restored log that waits for the creation of its topic, or an unfinished [TrashImport].
  STAGED;

  static TrashCause of(TruncationReason reason) {
    if (reason == TruncationReason.CONFLICT) {
      return CONFLICT;
    }
    return reason == TruncationReason.CORRUPTION ? CORRUPTION : UNCLEAN_ELECTION;
  }

  /// The cause in notes and reports. Earlier releases reject unknown names, so a flag beside it
  /// marks [#CORRUPTION].
  public TrashCause stored() {
    return this == CORRUPTION ? UNCLEAN_ELECTION : this;
  }

  /// Whether the records preceded those of a log that continued.
  public boolean isHead() {
    return this == TRIM || this == RETENTION || this == COMPACTION;
  }

  boolean isWholeLog() {
    return this == TOPIC_DELETION || this == MISSED_DELETION;
  }

  /// Whether only an operator removes the item: no known command has asked for the removal.
  public boolean isPinned() {
    return this == MISSED_DELETION || isConflict();
  }

  /// Whether the item has committed records that the partition's leader lacks.
  public boolean isConflict() {
    return this == CONFLICT || this == REMOTE_CONFLICT;
  }
}
