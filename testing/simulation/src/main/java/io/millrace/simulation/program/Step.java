package io.millrace.simulation.program;

import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Words;
import java.math.BigDecimal;
import java.util.Set;

/// A fault or an operator's command. Steps do not wait for each other.
///
/// @param id names the step's random stream, and stays the same when other steps are removed
/// @param atNanos counted from the start of the clients
public record Step(int id, long atNanos, String cluster, String action, Options options) {
  public static final long MS = 1_000_000L;
  public static final long SECOND = 1_000 * MS;

  /// The action that stops one client in one cluster for a time.
  public static final String STOP_CLIENT = "stop-client";

  /// The topics of `east` are created after their links, while the clients run.
  public static final String ADD_TOPICS = "add-topics";

  /// `north` joins a mesh while the clients run.
  public static final String ADD_REGION = "add-region";

  /// These actions are complete before all other steps.
  public static final Set<String> ADDITIONS = Set.of(ADD_TOPICS, ADD_REGION);

  private static final Set<String> FAULTS = Set.copyOf(Words.all(FaultKind.class));

  public static Step of(Fault fault, String cluster) {
    String options =
        "node="
            + (fault.node() + 1)
            + " other="
            + (fault.other() + 1)
            + " for="
            + seconds(fault.lastsNanos())
            + " detail="
            + fault.detail();
    return new Step(
        fault.number(), fault.atNanos(), cluster, Words.of(fault.kind()), Options.parse(options));
  }

  /// Whether the action is a [FaultKind].
  public boolean isFault() {
    return FAULTS.contains(action);
  }

  public Fault toFault(long startNanos) {
    return new Fault(
        id,
        startNanos + atNanos,
        Words.one(FaultKind.class, action),
        options.integer("node") - 1,
        options.integer("other") - 1,
        options.nanos("for"),
        options.integer("detail"));
  }

  public static String seconds(long nanos) {
    return BigDecimal.valueOf(nanos, 9).stripTrailingZeros().toPlainString();
  }

  static long parseSeconds(String text) {
    if (!text.matches("\\d{1,9}(\\.\\d{1,9})?")) {
      throw new IllegalArgumentException("'" + text + "' is not a number of seconds");
    }
    return new BigDecimal(text).movePointRight(9).longValueExact();
  }

  @Override
  public String toString() {
    return ("step " + id + " at " + seconds(atNanos) + " " + cluster + " " + action + " " + options)
        .trim();
  }
}
