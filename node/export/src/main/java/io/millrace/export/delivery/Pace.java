package io.millrace.export.delivery;

/// How an [Outbox] takes its time. Milliseconds.
///
/// @param gather how long the first of a batch waits for others
/// @param firstRetry after a failure; each further one doubles it
/// @param mostRetry the longest pause
/// @param stall how long one batch may take before [Outbox#put] stops waiting
/// @param say the least time between two lines that tell of losses
/// @param end how long a clean stop may take
public record Pace(long gather, long firstRetry, long mostRetry, long stall, long say, long end) {

  public static final Pace USUAL = new Pace(1_000, 500, 30_000, 30_000, 60_000, 1_000);
}
