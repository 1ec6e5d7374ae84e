package io.millrace.benchmark.load;

/// The count and a digest of the records that were acknowledged, or read. Thread-safe.
public final class Ledger {
  private static final long MIXER = 0x9e37_79b9_7f4a_7c15L;

  private volatile long records;
  private volatile long digest;

  /// @param id distinguishes the record's value from others
  synchronized void add(int partition, long offset, long id) {
    long hash = ((partition * MIXER + offset) * MIXER + id) * MIXER;
    digest += (hash ^ hash >>> Integer.SIZE) * MIXER;
    records++;
  }

  public long records() {
    return records;
  }

  /// Fails unless `read` has the same records at the same offsets.
  void mustEqual(Ledger read) {
    LoadException.require(
        records == read.records && digest == read.digest,
        "the %d records read differ from the %d acknowledged".formatted(read.records, records));
  }
}
