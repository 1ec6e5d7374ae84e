package io.millrace.log.budget;

import java.util.ArrayList;
import java.util.List;

/// Extrapolates when a volume will be full.
///
/// A window counts with the slower of its two halves, so a single burst predicts nothing. It
/// predicts at most 60 times its length: a short window sees only the rising edge between two
/// retention checks.
final class SpaceForecast {
  private static final long STEP_NANOS = 2_000_000_000L;

  /// In steps, for windows of about 24 minutes, 2 minutes and 12 seconds.
  private static final int[] HALF_WINDOWS = {360, 30, 3};

  private static final int HORIZON = 60;

  /// A forecast outlasts a pause of the writers, unless space is freed.
  private static final long HOLD_NANOS = 30_000_000_000L;

  private record Point(long nanos, long available, long appended) {}

  /// Newest first.
  private final List<Point> points = new ArrayList<>();

  private Point basis = new Point(0, 0, 0);
  private double bytesPerSecond;

  /// @param appended the total of the broker's appends
  /// @param countOthers whether growth beyond these appends counts. Other programs' temporary files
  ///   would cause false alarms on a volume with much free space.
  /// @return seconds until nothing is available; -1 if no window predicts that
  long update(long nanos, long available, long appended, boolean countOthers) {
    if (points.isEmpty() || nanos - points.getFirst().nanos >= STEP_NANOS) {
      points.addFirst(new Point(nanos, available, appended));
      if (points.size() > 2 * HALF_WINDOWS[0] + 1) {
        points.removeLast();
      }
    }
    double fastest = 0;
    for (int half : HALF_WINDOWS) {
      if (2 * half < points.size()) {
        double rate = Math.min(rate(half, 0, countOthers), rate(2 * half, half, countOthers));
        if (available <= rate * HORIZON * seconds(2 * half, 0)) {
          fastest = Math.max(fastest, rate);
        }
      }
    }
    if (fastest > 0) {
      bytesPerSecond = fastest;
      basis = points.getFirst();
    } else if (nanos - basis.nanos > HOLD_NANOS || available > basis.available + bytesPerSecond) {
      bytesPerSecond = 0;
    }
    return bytesPerSecond > 0 ? (long) (Math.max(0, available) / bytesPerSecond) : -1;
  }

  private double rate(int older, int newer, boolean countOthers) {
    long used = points.get(older).available - points.get(newer).available;
    long appended = points.get(newer).appended - points.get(older).appended;
    return (countOthers ? used : Math.min(used, appended)) / seconds(older, newer);
  }

  private double seconds(int older, int newer) {
    return (points.get(newer).nanos - points.get(older).nanos) / 1e9;
  }
}
