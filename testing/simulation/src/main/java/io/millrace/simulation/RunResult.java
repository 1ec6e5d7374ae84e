package io.millrace.simulation;

import io.millrace.simulation.generator.Programs;
import io.millrace.simulation.program.Program;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;

/// The result of a run. It crosses class loaders, so it holds only classes of the platform.
///
/// @param failure what broke, empty when nothing did
/// @param story the timeline, and the failure's stack
/// @param faults how often each kind was done
/// @param scheduledFaults how many were drawn, done or not
/// @param figures what else was reached, by name
/// @param coverageMarks rare situations that it came by
///   ([io.millrace.simulation.rewrite.CoverageMark])
/// @param effects the features, commands and faults that took effect on shared topics
/// @param account the counts of fates and excuses by their names; see [Account]
public record RunResult(
    long seed,
    String scenario,
    String failure,
    String summary,
    long trace,
    long events,
    long virtualNanos,
    long requests,
    Map<String, Integer> faults,
    int scheduledFaults,
    Map<String, Long> figures,
    List<String> coverageMarks,
    List<String> story,
    List<String> effects,
    Map<String, Long> account) {

  /// A result with only an outcome.
  public static RunResult of(long seed, String scenario, String failure, List<String> story) {
    String summary = "seed " + seed + ": " + (failure.isEmpty() ? "passed" : "FAILED: " + failure);
    return new RunResult(
        seed, scenario, failure, summary, 0, 0, 0, 0, Map.of(), 0, Map.of(), List.of(), story,
        List.of(), Map.of());
  }

  public Program program() {
    return Programs.of(seed, scenario);
  }

  /// The kind of failure of a run that came to no report.
  public static final String BROKEN = "Simulator";

  /// A run that came to no report.
  public static RunResult broken(long seed, String scenario, Throwable cause) {
    StringWriter stack = new StringWriter();
    cause.printStackTrace(new PrintWriter(stack));
    return of(seed, scenario, BROKEN + ": " + cause, stack.toString().lines().toList());
  }

  public boolean failed() {
    return !failure.isEmpty();
  }

  /// The kind of failure, by which shrinking knows that it is still the same: the text up to the
  /// first colon.
  public String failureKind() {
    int colon = failure.indexOf(':');
    return colon < 0 ? failure : failure.substring(0, colon);
  }
}
