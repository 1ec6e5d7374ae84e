package io.millrace.network.request.traffic;

/// How many took how long: counts in cells that are an eighth of a doubling wide, so that a
/// quantile is right within an eighth. The unit is the caller's; requests are counted in
/// microseconds. One thread.
public final class TimeCounts {

  /// Doublings. Number `i` holds what is less than `2^i`, the last one the rest.
  public static final int DOUBLINGS = 25;

  private static final int PARTS = 8;
  private static final int LAST = DOUBLINGS * PARTS - 1;

  private final long[] cells = new long[DOUBLINGS * PARTS];

  /// The cells from here on are empty, which shortens a loop's copy for a scrape.
  private int used = 1;

  void add(long value, long count) {
    int cell = cellOf(value);
    cells[cell] += count;
    used = Math.max(used, cell + 1);
  }

  static int cellOf(long value) {
    int doubling = 64 - Long.numberOfLeadingZeros(value);
    if (doubling >= DOUBLINGS) {
      return LAST;
    }
    int part = doubling >= 4 ? (int) (value >>> (doubling - 4)) : (int) (value << (4 - doubling));
    return doubling * PARTS + (part & (PARTS - 1));
  }

  /// Where the values of a cell begin.
  private static double from(int cell) {
    return cell < PARTS ? 0 : Math.scalb((double) PARTS + cell % PARTS, cell / PARTS - 4);
  }

  void add(TimeCounts other) {
    used = Math.max(used, other.used);
    for (int i = 0; i < other.used; i++) {
      cells[i] += other.cells[i];
    }
  }

  /// What has come since `earlier`, which this has grown from.
  public TimeCounts since(TimeCounts earlier) {
    TimeCounts since = new TimeCounts();
    since.used = used;
    for (int i = 0; i < cells.length; i++) {
      since.cells[i] = Math.max(0, cells[i] - earlier.cells[i]);
    }
    return since;
  }

  /// The same with `more` values of zero.
  public TimeCounts withZeros(long more) {
    TimeCounts sum = new TimeCounts();
    sum.add(this);
    sum.cells[0] += more;
    return sum;
  }

  /// Values of one of the [#DOUBLINGS].
  public long of(int doubling) {
    long sum = 0;
    for (int part = 0; part < PARTS; part++) {
      sum += cells[doubling * PARTS + part];
    }
    return sum;
  }

  public long count() {
    long sum = 0;
    for (long cell : cells) {
      sum += cell;
    }
    return sum;
  }

  /// The mean of the values, each raised to `power`; 0 where there are none.
  public double moment(int power) {
    double sum = 0;
    for (int i = PARTS; i < cells.length; i++) {
      sum += cells[i] * Math.pow((from(i) + from(Math.min(i + 1, LAST))) / 2, power);
    }
    return sum / Math.max(1, count());
  }

  /// The value below which this share of all lies, 0 where there are none.
  public double quantile(double share) {
    double rank = share * count();
    double below = 0;
    for (int i = 0; i < cells.length; i++) {
      if (cells[i] > 0 && below + cells[i] >= rank) {
        double from = from(i);
        double to = i == LAST ? from : i < PARTS ? from : from(i + 1);
        return from + (to - from) * (rank - below) / cells[i];
      }
      below += cells[i];
    }
    return 0;
  }
}
