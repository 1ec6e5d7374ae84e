package io.millrace.sharing.window;

/// The records and bytes that one fetch may still acquire, over all its partitions.
public final class FetchBudget {
  private final String member;
  private final boolean strict;
  private long records;
  private long bytes;
  private long portion = Long.MAX_VALUE;
  private long taken;

  /// @param strict whether the record limit also applies within a batch (KIP-1206)
  public FetchBudget(String member, int maxRecords, int maxBytes, boolean strict) {
    this.member = member;
    this.records = maxRecords;
    this.bytes = maxBytes;
    this.strict = strict;
  }

  /// Whether any record has been acquired.
  public boolean isUsed() {
    return taken > 0;
  }

  /// The number of acquired records.
  public long taken() {
    return taken;
  }

  /// Until [#endPortion], at most so many records are taken, and the record limit is strict.
  public void beginPortion(long maxRecords) {
    portion = Math.min(maxRecords, records);
  }

  public void endPortion() {
    portion = Long.MAX_VALUE;
  }

  public boolean isExhausted() {
    return records <= 0 || portion <= 0 || bytes <= 0;
  }

  /// The first batch always fits, so that a large one cannot block the partition.
  public boolean fits(int batchBytes) {
    return !isUsed() || batchBytes <= bytes;
  }

  public void takeBytes(int batchBytes) {
    bytes -= batchBytes;
  }

  long portion() {
    return portion;
  }

  String member() {
    return member;
  }

  /// Returns how many of the offered records were taken.
  long takeRecords(long offered) {
    long count = Math.min(portion, strict ? Math.min(offered, records) : offered);
    records -= count;
    portion -= count;
    taken += count;
    return count;
  }

  void exhaust() {
    records = 0;
  }
}
