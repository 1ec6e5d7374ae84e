package io.millrace.simulation.model;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.FaultKind;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// A record that a command has removed from all clusters returns from the trash, at its offset.
public final class RemovedRecordsReturn {
  /// Faults that leave every broker's trash intact.
  private static final Set<FaultKind> HARMLESS = EnumSet.of(FaultKind.KILL, FaultKind.RESTART);

  private List<Write.Item> expected = List.of();

  /// Selects the records that only the trash can have.
  void expect(FinalState end) {
    boolean intact =
        end.program.steps().stream()
            .filter(Step::isFault)
            .map(step -> step.toFault(0).kind())
            .allMatch(kind ->
                kind.onlyDelays()
                    || HARMLESS.contains(kind)
                    || (kind == FaultKind.DISK_FULL && survivesEviction(end)));
    expected = end.removed.stream().filter(item -> intact && !isExcused(end, item)).toList();
  }

  /// A full disk evicts one broker's trash. If no other fault occurs, the other replicas have it
  /// all.
  private static boolean survivesEviction(FinalState end) {
    return end.program.scenario().replicas() >= 3
        && !end.operator.any(it -> it.is("alter-partition-reassignments"))
        && end.program.steps().stream()
                .filter(Step::isFault)
                .map(step -> step.cluster() + step.action() + step.toFault(0).node())
                .distinct()
                .count()
            == 1;
  }

  private static boolean isExcused(FinalState end, Write.Item item) {
    Write write = item.write();
    return end.operator.any(it -> it.is("trash/purge") && it.has("topic", write.topic()))
        || end.mayBeCleanedUp(item)
        // Side topics have other offsets, and their own retention.
        || !end.operator.failoversAffecting(write).isEmpty()
        // A commit is acknowledged before its markers are written, and a second topic aborts open
        // transactions.
        || (write.producer.kind().isTransactional()
            && end.operator.any(it ->
                it.has("topic", write.topic())
                    && (it.is("trash/restore")
                        || it.has("type", "unclean")
                        || (it.is("delete-topics") && mayMissCommit(end, write.topic())))
                    && isLastBefore(end, item, it)));
  }

  /// A deleted topic gets the markers of decided commits, but its earlier entries do not. A
  /// coordinator that lags in the metadata may send them to the next topic of that name, and
  /// `transaction.version` 0 does not store whether a transaction predates a deletion.
  private static boolean mayMissCommit(FinalState end, String topic) {
    return end.operator.any(it ->
        it.is("update-features")
            || (it.has("topic", topic)
                && (it.is("delete-records", "alter-configs", "incremental-alter-configs", "change")
                    || (it.is("create-topics") && end.program.scenario().nodes() > 1))));
  }

  /// The producer's next commit proves that the markers were written.
  private static boolean isLastBefore(FinalState end, Write.Item item, Attempt attempt) {
    Write write = item.write();
    return end.clients.items.values().stream()
        .map(Write.Item::write)
        .noneMatch(next ->
            next.producer.equals(write.producer)
                && next.cluster.equals(write.cluster)
                && next.beganNanos >= write.acknowledgedNanos
                && next.acknowledgedNanos < attempt.sentNanos);
  }

  public boolean isEmpty() {
    return expected.isEmpty();
  }

  /// @param restored the partitions of all restored topics
  public void check(List<ClusterView.Contents> restored) {
    for (Write.Item item : expected) {
      boolean exact = item.write().offset >= 0 && item.write().producer.kind() != ClientKind.PLAIN;
      if (restored.stream()
          .noneMatch(log ->
              log.offsets().get(item.value()) instanceof Long offset
                  && (!exact || offset == item.write().offset))) {
        throw new InvariantBroken(
                RemovedRecordsReturn.class, item + " does not return from the trash")
            .at(item.partition());
      }
    }
  }
}
