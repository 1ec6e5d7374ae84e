package io.millrace.cli.load;

import io.millrace.admin.text.Counts;
import io.millrace.admin.text.Unit;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.load.Step;
import java.math.BigDecimal;

/// The value of `--expect`: a rate, and the end-to-end p99 that is allowed at that rate.
record Expectation(double rate, double p99Ms) {
  static Expectation parse(String text) {
    String[] parts = text.split("@", -1);
    if (parts.length == 2
        && Unit.PER_SECOND.parse(parts[0]) instanceof BigDecimal rate
        && Unit.MILLISECONDS.parse(parts[1]) instanceof BigDecimal p99Ms
        && rate.doubleValue() >= 1
        && p99Ms.signum() > 0) {
      return new Expectation(rate.doubleValue(), p99Ms.doubleValue());
    }
    throw CommandFailure.usage(
        "--expect " + text, "give records per second and a p99 above 0, for example 20k@10ms");
  }

  boolean isMetBy(Step step) {
    return step.rate() >= rate && step.meets(p99Ms);
  }

  String description() {
    return "%s records/s with a p99 below %s ms"
        .formatted(Counts.grouped(Math.round(rate)), Counts.plain(p99Ms));
  }
}
