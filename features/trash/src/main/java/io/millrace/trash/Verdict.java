package io.millrace.trash;

/// What happens to a folder of the trash. Pure: [TrashRemoval] supplies the facts, and deletes.
enum Verdict {
  /// A purge or a final removal covers it.
  ERASE,
  /// Nobody needs it any more.
  EXPIRE,
  /// It stays, unless its disk is nearly full.
  EVICTABLE,
  /// It stays, even on a full disk.
  KEEP;

  /// How long a staged log waits for its topic, whatever the retention.
  static final long STAGED_MS = 86_400_000;

  /// @param missedPurgeMs see [TrashRules#missedPurgeMs]
  /// @param awaited whether a restore or a replica may still need this staged log
  record Facts(
      long nowMs,
      long retentionMs,
      TrashRules.Deletion deletion,
      long missedPurgeMs,
      boolean awaited) {}

  static Verdict of(TrashNote note, Facts facts) {
    TrashCause cause = note.cause();
    boolean staged = cause == TrashCause.STAGED;
    boolean erasedWithTopic =
        switch (facts.deletion) {
          case ERASED -> !staged;
          case PURGED -> cause.isWholeLog();
          case UNRECORDED, KEPT, BYPASSED -> false;
        };
    if (erasedWithTopic
        || note.isErased()
        || (cause.isHead() && note.createdMs() <= facts.missedPurgeMs)) {
      return ERASE;
    }
    if (cause.isPinned()) {
      return KEEP;
    }
    if (note.lastRemovalMs() < facts.nowMs - (staged ? STAGED_MS : facts.retentionMs)) {
      return EXPIRE;
    }
    return staged && facts.awaited ? KEEP : EVICTABLE;
  }

  /// For a folder without a note, which may be a last copy.
  ///
  /// @param topicIsKept whether its deleted topic is still in the trash
  /// @param completeElsewhere see [MovedReplicas]
  static Verdict ofStray(
      TrashRules.Deletion deletion, boolean topicIsKept, boolean completeElsewhere) {
    if (completeElsewhere) {
      return EXPIRE;
    }
    if (deletion == TrashRules.Deletion.UNRECORDED) {
      return KEEP;
    }
    return topicIsKept ? EVICTABLE : EXPIRE;
  }

  /// Whether the folder goes, however much space is free.
  boolean isDue() {
    return this == ERASE || this == EXPIRE;
  }
}
