package io.millrace.management.clients;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.health.Problem;
import io.millrace.admin.health.ProblemKind;
import io.millrace.admin.text.Durations;
import io.millrace.admin.text.ShellCommand;
import io.millrace.coordination.transaction.TransactionCoordinator;
import io.millrace.log.producer.ActiveProducer;
import io.millrace.replication.Partitions;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.Clock;
import io.millrace.spi.management.BrokerFanOut;
import io.millrace.spi.management.OperationRegistry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/// Finds the transactions that block partitions led here: those that have been open for long, and
/// those that hang. By the rule of `txn list`, a transaction hangs if it is open before and after
/// all coordinators have denied knowing it.
public record TransactionHealth(
    Partitions partitions,
    TransactionCoordinator coordinator,
    BrokerFanOut brokers,
    Supplier<MetadataImage> image,
    Clock clock) {
  /// The partitions with most blocked records are examined.
  private static final int MAX_CANDIDATES = 100;

  private static final Operation<Producers, ClusterReport<List<Coordinated>>> OPEN =
      Operation.internal("open-transactions/local", Producers.class, new TypeReference<>() {});

  record Producers(List<Long> ids) {}

  record Open(long producerId, TopicPartition partition) {}

  /// @param transactionalId null from releases before 0.7, like `openMs`
  record Coordinated(
      long producerId,
      TopicPartition partition,
      @Nullable String transactionalId,
      @Nullable Long openMs) {}

  private record Blocked(Partition partition, long offset, long end) {}

  void register(OperationRegistry registry) {
    registry.read(OPEN, (_, producers) -> coordinated(producers).thenApply(brokers::ownReport));
  }

  private CompletableFuture<List<Coordinated>> coordinated(Producers producers) {
    Set<Long> ids = new HashSet<>(producers.ids);
    return coordinator
        .list(it -> ids.contains(it.producerId()))
        .thenApply(found ->
            found.stream()
                .flatMap(it ->
                    it.partitions().stream()
                        .map(id ->
                            new Coordinated(
                                it.producerId(),
                                id,
                                it.transactionalId(),
                                clock.wallMs() - it.startMs())))
                .toList());
  }

  /// Finds none while a coordinator is unavailable, which other checks report.
  CompletableFuture<List<Problem>> problems() {
    Map<Open, Blocked> candidates = new LinkedHashMap<>();
    partitions.table().partitions().stream()
        .filter(it -> it.isLeader() && !it.copiesUpstream())
        .map(it -> new Blocked(it, it.lastStableOffset(), it.highWatermark()))
        .filter(it -> it.offset < it.end)
        .sorted(Comparator.comparingLong(it -> it.offset - it.end))
        .limit(MAX_CANDIDATES)
        .forEach(it -> blockers(it).forEach(open -> candidates.put(open, it)));
    if (candidates.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    List<Integer> coordinators = coordinators();
    var producers = new Producers(candidates.keySet().stream().map(Open::producerId).toList());
    return brokers
        .collect(OPEN, producers, this::coordinated)
        .thenApply(report -> {
          if (!coordinators.equals(coordinators())
              || !report.brokers().keySet().containsAll(coordinators)) {
            return List.of();
          }
          Map<String, List<Coordinated>> overdue = new LinkedHashMap<>();
          for (List<Coordinated> known : report.brokers().values()) {
            for (Coordinated it : known) {
              if (candidates.remove(new Open(it.producerId, it.partition)) != null
                  && it.transactionalId != null
                  && it.openMs != null
                  && it.openMs >= StuckGroups.STUCK_MS) {
                overdue.computeIfAbsent(it.transactionalId, _ -> new ArrayList<>()).add(it);
              }
            }
          }
          return Stream.concat(
                  candidates.entrySet().stream()
                      .filter(it -> blockers(it.getValue()).contains(it.getKey()))
                      .map(it -> problem(it.getKey(), it.getValue().offset)),
                  overdue.entrySet().stream().map(it -> overdue(it.getKey(), it.getValue())))
              .toList();
        });
  }

  private List<Integer> coordinators() {
    TopicImage topic = image.get().topics().getTopic(Topic.TRANSACTION_STATE_TOPIC_NAME);
    return topic == null
        ? List.of()
        : topic.partitions().values().stream().map(it -> it.leader).toList();
  }

  private static List<Open> blockers(Blocked blocked) {
    List<ActiveProducer> producers = new ArrayList<>();
    blocked.partition.query(-1, (log, _) -> producers.addAll(log.producers().activeProducers()));
    return producers.stream()
        .filter(
            it -> it.currentTxnStartOffset() >= 0 && it.currentTxnStartOffset() <= blocked.offset)
        .map(it -> new Open(it.producerId(), blocked.partition.topicPartition()))
        .toList();
  }

  private static Problem overdue(String id, List<Coordinated> partitions) {
    return Problem.of(
            ProblemKind.TRANSACTION_OPEN,
            "a transaction of producer %s (transactional id %s) has been open for over %s, and blocks read_committed consumers"
                .formatted(
                    partitions.getFirst().producerId, id, Durations.rounded(StuckGroups.STUCK_MS)),
            "it is aborted after its transaction.timeout.ms. To review an earlier abort, run: "
                + new ShellCommand("txn abort", id))
        .on(partitions.stream().map(Coordinated::partition).toList())
        .ofTransaction(id);
  }

  private static Problem problem(Open open, long offset) {
    return Problem.of(
            ProblemKind.TRANSACTION_HANGING,
            "a hanging transaction of producer %s blocks read_committed consumers at offset %s"
                .formatted(open.producerId, offset),
            "no coordinator will complete it. To abort it, run: "
                + new ShellCommand("txn abort")
                    .flag("--hanging")
                    .option("--topic", open.partition.topic())
                    .flag("--execute"))
        .on(List.of(open.partition));
  }
}
