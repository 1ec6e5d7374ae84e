package io.millrace.cli.size;

/// What syncing before the acknowledgement adds to the work of the disks. A journal begins its next
/// sync when the last one ends, so a slower disk makes fewer and larger ones.
///
/// @param bytesPerSecond of all journals
/// @param syncsPerSecond of one disk
record JournalLoad(double bytesPerSecond, double syncsPerSecond) {
  private static final JournalLoad NONE = new JournalLoad(0, 0);

  /// Each sync writes whole blocks.
  private static final double BLOCK_BYTES = 4096;

  /// With a folder name of 15 characters.
  private static final double ENTRY_HEADER_BYTES = 40;

  /// A larger append is synced in its segment, and so written only once.
  private static final double MAX_ENTRY_BYTES = 64 << 10;

  /// Invoices, the coordinators' records and markers, for a transaction with one leader.
  private static final int APPENDS_PER_TRANSACTION = 7;

  static JournalLoad of(Demand demand) {
    Workload workload = demand.workload();
    if (workload.writeCaching) {
      return NONE;
    }
    double batches = demand.requests().batchesPerSecond();
    double transactions = workload.isCheckout() ? workload.transactionsPerSecond() : 0;
    double appends = (batches + APPENDS_PER_TRANSACTION * transactions) * demand.replicas();
    double disks =
        Math.min(demand.nodes() * demand.hardware().disks, demand.partitions() * demand.replicas());
    double syncs = Math.min(appends, disks * 1e3 / demand.hardware().diskSyncMs);
    if (workload.inputPerSecond() * workload.messageBytes / batches > MAX_ENTRY_BYTES) {
      return new JournalLoad(0, syncs / disks);
    }
    double entries = workload.bytesPerSecond() * demand.replicas() + appends * ENTRY_HEADER_BYTES;
    return new JournalLoad(
        Math.max(syncs * BLOCK_BYTES, entries + syncs * BLOCK_BYTES / 2), syncs / disks);
  }

  /// Of one disk: a write and a cache flush for each sync.
  double operationsPerSecond() {
    return 2 * syncsPerSecond;
  }
}
