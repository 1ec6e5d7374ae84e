package io.millrace.simulation.model;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// No aborted record is visible. Unless a failover's plan said otherwise, no transaction is partly
/// visible or outlives an earlier one of its producer, and nothing is undone that was read from the
/// mirror.
final class TransactionsStayWhole {
  private TransactionsStayWhole() {}

  static void checkAborted(FinalState end, ClusterView view) {
    for (Write.Item item : end.clients.items.values()) {
      if (item.write().aborted && view.keeps(item) && !mayJoinLaterCommit(end, item.write())) {
        throw broken(item + " was aborted, but is visible in " + view.name()).at(item.partition());
      }
    }
  }

  /// A restore of all disks reopens the transactions of its snapshot. In the older protocol, a
  /// later commit of the same producer looks like that of the reopened transaction. As in Kafka,
  /// even one that has timed out can commit before the coordinator's first check.
  private static boolean mayJoinLaterCommit(FinalState end, Write aborted) {
    if (aborted.producer.kind() != ClientKind.OLD_TRANSACTIONAL) {
      return false;
    }
    // The abort was acknowledged before the producer's next transaction began.
    return end.clients.writes.stream()
        .filter(next ->
            next.producer.equals(aborted.producer)
                && next.cluster.equals(aborted.cluster)
                && next.beganNanos > aborted.beganNanos)
        .limit(1)
        .anyMatch(next ->
            end.faults
                .diskRestores(aborted.cluster)
                .anyMatch(restore ->
                    aborted.beganNanos < restore.backupNanos()
                        && restore.backupNanos() < next.beganNanos));
  }

  static void check(FinalState end) {
    for (ClusterView primary : end.primaries()) {
      Map<String, Write> undone = new TreeMap<>();
      for (Write write : end.clients.writes) {
        List<Attempt> failovers = end.operator.failoversAffecting(write);
        if (write.producer.kind().isTransactional()
            && failovers.stream().allMatch(it -> it.promisedWholeTransactions(write.producer))) {
          check(end, primary, write, failovers, undone);
        }
      }
    }
  }

  private static void check(
      FinalState end,
      ClusterView primary,
      Write write,
      List<Attempt> failovers,
      Map<String, Write> undone) {
    List<Write.Item> visible = write.items.stream().filter(primary::keeps).toList();
    List<Write.Item> missing =
        write.items.stream()
            // A mirror may not have noticed that its source was restored.
            .filter(
                item -> primary.name().equals(write.cluster) || !end.reusesOffset(item, primary))
            .filter(item -> end.isMissing(item, primary))
            .toList();
    if (!visible.isEmpty() && !missing.isEmpty()) {
      throw broken(primary.name() + " has " + visible + " without " + missing);
    }
    if (failovers.isEmpty() || !end.operator.followedRunbook()) {
      return;
    }
    Attempt failover = failovers.getFirst();
    String session = write.producer.name() + " before " + failover;
    if (!visible.isEmpty()
        && write.storedNanos < failover.sentNanos
        && undone.get(session) instanceof Write earlier) {
      throw broken(visible + " outlives " + earlier.items);
    }
    if (!missing.isEmpty() && write.isAcknowledged()) {
      undone.putIfAbsent(session, write);
    }
    Set<String> read =
        end.clients.deliveredTo(
            new Program.Client(ClientKind.REGIONAL_CONSUMER, write.topic()),
            failover.step.cluster());
    if (missing.stream().anyMatch(item -> read.contains(item.value()))) {
      throw broken(missing + " was read from the mirror, and then undone");
    }
  }

  private static InvariantBroken broken(String message) {
    return new InvariantBroken(TransactionsStayWhole.class, message);
  }
}
