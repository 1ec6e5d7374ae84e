package io.millrace.simulation.explore;

import java.util.concurrent.TimeUnit;

/// How far an exploration goes: no run begins once one of these is reached.
///
/// @param seeds how many runs
/// @param minutes of the wall clock
/// @param virtualDays the sum over all runs, their chaos and their healing
public record Limits(long seeds, double minutes, double virtualDays) {

  /// Nothing reaches these.
  public static final Limits NONE =
      new Limits(Long.MAX_VALUE, TimeUnit.DAYS.toMinutes(365), Double.POSITIVE_INFINITY);

  public Limits withSeeds(long most) {
    return new Limits(most, minutes, virtualDays);
  }

  public Limits withMinutes(double most) {
    return new Limits(seeds, most, virtualDays);
  }

  public Limits withVirtualDays(double most) {
    return new Limits(seeds, minutes, most);
  }
}
