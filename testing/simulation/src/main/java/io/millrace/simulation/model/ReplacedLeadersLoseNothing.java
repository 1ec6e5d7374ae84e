package io.millrace.simulation.model;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.FaultLog.Injection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/// The rule for `acks=1`. A leader that is replaced without knowing it loses no record that was
/// sent to it during its pause, or after its lease must have ended.
///
/// Crashes and elections outside the ISR may lose such records, as in Kafka. So may faults that
/// outlast Kafka's session.
public final class ReplacedLeadersLoseNothing {

  /// The broker's 1.15 s, on a drifting clock.
  private static final long LEASE_NANOS = 1_300_000_000L;

  private static final long LONG_FAULT_NANOS = 10_000_000_000L;

  /// @param item the last record of the batch
  /// @param node an index, as in faults
  record Ack(Write.Item item, int node, long nanos) {}

  /// @param alone whether it is the only in-sync replica, as after an election outside the ISR
  private record Leader(
      TopicPartition partition, int node, int epoch, long fromNanos, boolean alone) {}

  private final Model model;
  private final List<Leader> elected = new ArrayList<>();

  public ReplacedLeadersLoseNothing(Model model) {
    this.model = model;
  }

  public void onLeader(TopicPartition partition, int broker, int epoch, int inSync) {
    elected.add(new Leader(partition, broker - 1, epoch, model.nanos.getAsLong(), inSync == 1));
  }

  public void check(ClusterView view, List<Injection> faults) {
    var end = new FinalState(model, Map.of(view.name(), view));
    for (Ack ack : end.clients.leaderAcks) {
      Write.Item item = ack.item();
      if (view.hasPassed(item)
          && end.isMissing(item, view)
          && successor(ack).filter(next -> !isExcused(ack, next, faults)).isPresent()) {
        throw new InvariantBroken(
                ReplacedLeadersLoseNothing.class,
                item
                    + " is lost: node "
                    + (ack.node() + 1)
                    + " acknowledged it after its replacement")
            .at(item.partition());
      }
    }
  }

  /// The leader that had replaced the node by the time of its acknowledgement.
  private Optional<Leader> successor(Ack ack) {
    List<Leader> leaders =
        elected.stream()
            .filter(
                it -> it.partition().equals(ack.item().partition()) && it.fromNanos() < ack.nanos())
            .toList();
    int epoch =
        leaders.stream()
            .filter(it -> it.node() == ack.node())
            .mapToInt(Leader::epoch)
            .max()
            .orElse(Integer.MAX_VALUE);
    return leaders.stream().filter(it -> it.epoch() > epoch).findFirst();
  }

  private static boolean isExcused(Ack ack, Leader successor, List<Injection> faults) {
    long sentNanos = ack.item().placement().sentNanos();
    if (successor.alone() || faults.stream().anyMatch(it -> mayDestroy(it, ack))) {
      return true;
    }
    boolean sentInPause =
        faults.stream()
            .anyMatch(it ->
                it.kind() == FaultKind.PAUSE
                    && it.fault().node() == ack.node()
                    && it.fault().lastsNanos() > LEASE_NANOS
                    && it.fromNanos() < sentNanos
                    && successor.fromNanos() < it.untilNanos()
                    && it.untilNanos() <= ack.nanos());
    boolean longFault = faults.stream().anyMatch(it -> affects(it, ack.nanos() - LONG_FAULT_NANOS));
    return !sentInPause && (longFault || sentNanos < successor.fromNanos() + LEASE_NANOS);
  }

  private static boolean mayDestroy(Injection fault, Ack ack) {
    return fault.kind().isIncident() || (!fault.kind().onlyDelays() && affects(fault, ack.nanos()));
  }

  private static boolean affects(Injection fault, long nanos) {
    return fault.fromNanos() <= nanos && nanos < FaultHistory.recoveredNanos(fault);
  }
}
