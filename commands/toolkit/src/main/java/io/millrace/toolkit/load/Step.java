package io.millrace.toolkit.load;

import io.millrace.admin.text.Counts;
import io.millrace.toolkit.load.client.Tally;
import java.util.Locale;

/// What was measured at one rate. Latencies run from a record's due time to a consumer.
///
/// @param rate the records that were due per second
/// @param seconds until the last of them was read
/// @param unsent due records that were dropped because earlier ones were still waiting
/// @param throttled responses with a throttle time
/// @param sendDelayP99Ms how late the generator took records up
/// @param generatorBusy the CPU time of the generator's busiest thread, as a share of `seconds`
public record Step(
    double rate,
    double seconds,
    long acknowledged,
    long unsent,
    long retries,
    long throttled,
    double p50Ms,
    double p99Ms,
    double p999Ms,
    double maxMs,
    double sendDelayP99Ms,
    double generatorBusy) {
  private static final double MAX_BUSY = 0.9;
  private static final double NEGLIGIBLE_DELAY_MS = 2;
  private static final double MAX_SHARE_OF_LATENCY = 0.25;

  static Step of(double rate, double seconds, Tally tally, double generatorBusy) {
    return new Step(
        rate,
        seconds,
        tally.acknowledged(),
        tally.unsent(),
        tally.retries(),
        tally.throttled(),
        tally.latencyMs(50),
        tally.latencyMs(99),
        tally.latencyMs(99.9),
        tally.latencyMs(100),
        tally.sendDelayMs(99),
        generatorBusy);
  }

  public boolean meets(double targetMs) {
    return unsent == 0 && p99Ms < targetMs;
  }

  /// Whether the generator was saturated, or its own delay is a large part of the p99.
  public boolean isLimitedByGenerator() {
    return generatorBusy > MAX_BUSY
        || sendDelayP99Ms > Math.max(NEGLIGIBLE_DELAY_MS, MAX_SHARE_OF_LATENCY * p99Ms);
  }

  public String description() {
    var text =
        new StringBuilder(
            String.format(
                Locale.ROOT,
                "%,.0f records/s for %.1f s: p50 %,.1f ms, p99 %,.1f ms, p99.9 %,.1f ms",
                rate,
                seconds,
                p50Ms,
                p99Ms,
                p999Ms));
    if (unsent > 0) {
      text.append("; ").append(Counts.of(unsent, "record")).append(" not sent");
    }
    if (retries > 0) {
      text.append("; ").append(Counts.of(retries, "retried request"));
    }
    if (throttled > 0) {
      text.append("; ").append(Counts.of(throttled, "throttled response"));
    }
    if (isLimitedByGenerator()) {
      text.append(
          String.format(
              Locale.ROOT,
              "; limited by the generator (%.0f %% busy, %,.1f ms late at p99)",
              100 * generatorBusy,
              sendDelayP99Ms));
    }
    return text.toString();
  }
}
