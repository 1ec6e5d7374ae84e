package io.millrace.console.figures;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Two rates over the last hour, one point a minute. A point takes 16 bits, of which 8 are the
/// number: three digits, whatever its size. A monitor.
public final class History {

  static final int POINTS = 60;
  static final long STEP_MS = 60_000;

  private static final short UNKNOWN = pack(Float.NaN);

  private final short[] in = new short[POINTS];
  private final short[] out = new short[POINTS];
  private long minute = Long.MIN_VALUE;

  // Of the newest minute, which grows still.
  private double inSum;
  private double outSum;
  private double coveredMs;

  public History() {
    Arrays.fill(in, UNKNOWN);
    Arrays.fill(out, UNKNOWN);
  }

  /// Notes the average rates of a time that follows the one before. What is older than an hour is
  /// dropped.
  public synchronized void add(long fromMs, long toMs, double inRate, double outRate) {
    long from = Math.max(fromMs, toMs - POINTS * STEP_MS);
    while (from < toMs) {
      long until = Math.min(toMs, (Math.floorDiv(from, STEP_MS) + 1) * STEP_MS);
      moveTo(Math.floorDiv(from, STEP_MS));
      inSum += inRate * (until - from);
      outSum += outRate * (until - from);
      coveredMs += until - from;
      in[slot(minute)] = pack((float) (inSum / coveredMs));
      out[slot(minute)] = pack((float) (outSum / coveredMs));
      from = until;
    }
  }

  private void moveTo(long next) {
    if (next == minute) {
      return;
    }
    for (long each = Math.max(minute + 1, next - POINTS + 1); each <= next; each++) {
      in[slot(each)] = UNKNOWN;
      out[slot(each)] = UNKNOWN;
    }
    minute = next;
    inSum = 0;
    outSum = 0;
    coveredMs = 0;
  }

  /// The hour that ends now.
  public synchronized Flow flow(long nowMs, String unit) {
    long last = Math.floorDiv(nowMs, STEP_MS);
    List<@Nullable Double> ins = new ArrayList<>(POINTS);
    List<@Nullable Double> outs = new ArrayList<>(POINTS);
    for (long each = last - POINTS + 1; each <= last; each++) {
      boolean known = each <= minute && each > minute - POINTS;
      ins.add(known ? value(in[slot(each)]) : null);
      outs.add(known ? value(out[slot(each)]) : null);
    }
    return new Flow((last - POINTS + 1) * STEP_MS, STEP_MS, ins, outs, unit);
  }

  private static int slot(long minute) {
    return Math.floorMod(minute, POINTS);
  }

  private static short pack(float value) {
    return (short) (Float.floatToIntBits(value) >>> 16);
  }

  private static @Nullable Double value(short packed) {
    float value = Float.intBitsToFloat(packed << 16);
    return Float.isNaN(value) ? null : (double) value;
  }
}
