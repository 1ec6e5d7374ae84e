package io.millrace.sharing.window;

/// The records and bytes that one fetch may still acquire, over all its partitions.
public final class FetchBudget {
  private final String member;
  private final boolean strict;
  private long records;
  private long bytes;
  private boolean used;

  /// @param strict whether the record limit also applies within a batch (KIP-1206)
  public FetchBudget(String member, int maxRecords, int maxBytes, boolean strict) {
    this.member = member;
    this.records = maxRecords;
    this.bytes = maxBytes;
    this.strict = strict;
  }

  /// Whether any record has been acquired.
  public boolean isUsed() {
    return used;
  }

  public boolean isExhausted() {
    return records <= 0 || bytes <= 0;
  }

  /// The first batch always fits, so that a large one cannot block the partition.
  public boolean fits(int batchBytes) {
    return !used || batchBytes <= bytes;
  }

  public void takeBytes(int batchBytes) {
    bytes -= batchBytes;
  }

  String member() {
    return member;
  }

  /// Returns how many of the offered records were taken.
  long takeRecords(long offered) {
    long taken = strict ? Math.min(offered, records) : offered;
    records -= taken;
    used = true;
    return taken;
  }

  void exhaust() {
    records = 0;
  }
}
