package io.millrace.log;

/// Why a log start offset rises.
public enum StartReason {
  /// `retention.ms` or `retention.bytes`.
  RETENTION,
  /// DeleteRecords.
  TRIM,
  /// The leader or the mirror's source has removed the records. Fetch responses do not say why.
  REPLICATED,
  /// The records were only remote, and tiering is disabled or the store lacks them.
  NOT_STORED;

  /// The precondition for removing the records below `offset`.
  public boolean permits(PartitionLog log, long offset) {
    return offset <= log.logStartOffset()
        || switch (this) {
          case RETENTION -> log.config().delete() || offset <= log.localStartOffset();
          case TRIM -> log.config().allowsTrim();
          case REPLICATED -> offset <= log.logEndOffset();
          case NOT_STORED -> offset <= log.localStartOffset();
        };
  }
}
