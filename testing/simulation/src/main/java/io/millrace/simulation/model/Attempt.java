package io.millrace.simulation.model;

import io.millrace.admin.link.LinkPlan;
import io.millrace.admin.link.LinkStatus;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// A command that the operator sent, with the statements that the cluster had made before.
public final class Attempt {
  final Step step;
  final long sentNanos;
  final boolean atPrimary;
  final @Nullable LinkPlan plan;

  /// By the last `rpo_ms`, a failover keeps the records acknowledged before this time. 0 if
  /// unknown.
  final long safeBeforeNanos;

  /// Without a definite response, the command may take effect at any time.
  long acceptedNanos = Write.NEVER;

  /// When the former primary first reported that it mirrors again.
  long healedNanos = Write.NEVER;

  @Nullable ApiMessage response;

  Attempt(
      Step step, long sentNanos, boolean atPrimary, @Nullable LinkPlan plan, long safeBeforeNanos) {
    this.step = step;
    this.sentNanos = sentNanos;
    this.atPrimary = atPrimary;
    this.plan = plan;
    this.safeBeforeNanos = safeBeforeNanos;
  }

  boolean is(String... actions) {
    return List.of(actions).contains(step.action());
  }

  boolean has(String key, String value) {
    return step.options().is(key, value);
  }

  boolean isAt(String cluster) {
    return step.cluster().equals(cluster);
  }

  boolean isAccepted() {
    return acceptedNanos != Write.NEVER;
  }

  boolean isFailover() {
    return is("links/failover");
  }

  boolean isRestore() {
    return step.isFault() && step.toFault(0).kind().destroysCluster();
  }

  boolean isSwitch() {
    return isFailover() || is("links/reverse", "links/promote");
  }

  boolean promisedWholeTransactions(Program.Client producer) {
    return planSays("Atomicity: " + LinkStatus.WHOLE_TRANSACTIONS)
        || (planSays("reuse their producer epoch") && !planSays("'" + producer.name() + "'"));
  }

  boolean promisedOneWriter() {
    return !isFailover() || planSays("waits for the lease");
  }

  /// Whether the plan said that the mirror also lacks records from before its last RPO.
  boolean warnedOfRecopy() {
    return planSays("are being copied again");
  }

  boolean planSays(String text) {
    return plan != null
        && Stream.concat(plan.steps().stream(), plan.warnings().stream())
            .anyMatch(line -> line.contains(text));
  }

  @Override
  public String toString() {
    return step.toString();
  }
}
