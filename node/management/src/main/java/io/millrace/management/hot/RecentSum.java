package io.millrace.management.hot;

/// How much a counter has grown in the last 5 to 10 minutes: two halves, of which the older one is
/// dropped when the newer one is full.
final class RecentSum {

  private long atStart;
  private long atHalf;
  private long now;

  /// @param total what the counter says, from 0 on
  void update(long total) {
    now = total;
  }

  void turn() {
    atStart = atHalf;
    atHalf = now;
  }

  /// Drops both halves.
  void restart() {
    atStart = now;
    atHalf = now;
  }

  long sum() {
    return now - atStart;
  }

  /// The growth in the newer half.
  long newerSum() {
    return now - atHalf;
  }

  /// Whether the counter has ever moved. One that has must not be forgotten while it rests: all
  /// that it ever counted would be news again.
  boolean hasCounted() {
    return now > 0;
  }
}
