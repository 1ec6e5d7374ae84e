package io.millrace.management;

import io.millrace.admin.report.BrokerReports;
import io.millrace.admin.report.CorruptRange;
import io.millrace.admin.report.LedPartition;
import io.millrace.admin.report.MetadataStatus;
import io.millrace.admin.report.MissingLog;
import io.millrace.admin.report.ReaderPlace;
import io.millrace.admin.report.RepairStatus;
import io.millrace.admin.report.ReplicaConflict;
import io.millrace.metadata.identity.ClusterIncarnation;
import io.millrace.metadata.identity.MetadataRestores;
import io.millrace.metadata.limit.PrefixUsage;
import io.millrace.replication.Partitions;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.repair.Unrepaired;
import io.millrace.replication.session.FetchSessions;
import io.millrace.replication.state.PartitionStatus;
import io.millrace.runtime.Clock;
import io.millrace.spi.management.OperationRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.metadata.BrokerRegistration;

/// Serves `partitions`, `fetch-positions`, `missing-logs`, `replica-conflicts`, `metadata-status`
/// and `corrupt-records`.
public record PartitionReports(
    Partitions partitions,
    FetchSessions sessions,
    Supplier<MetadataImage> image,
    Clock clock,
    Map<String, ?> properties) {

  public void register(OperationRegistry registry) {
    for (var operation : List.of(BrokerReports.PARTITIONS, BrokerReports.OWN_PARTITIONS)) {
      registry.perBrokerRows(
          operation,
          request -> CompletableFuture.completedFuture(led(topics(request))),
          row -> row.id().topic());
    }
    registry.perBrokerRows(
        BrokerReports.FETCH_POSITIONS,
        request -> CompletableFuture.completedFuture(fetchPositions(topics(request))),
        row -> row.partition().topic());
    registry.perBrokerRows(
        BrokerReports.MISSING_LOGS,
        _ -> CompletableFuture.completedFuture(missingLogs()),
        row -> row.partition().topic());
    registry.perBrokerRows(
        BrokerReports.CONFLICTS,
        _ -> CompletableFuture.completedFuture(conflicts()),
        row -> row.partition().topic());
    registry.perBroker(
        MetadataStatus.OPERATION,
        _ -> CompletableFuture.completedFuture(metadataStatus(image.get())),
        (context, status) -> status.restrictedTo(context::seesTopic, context::redact));
    registry.perBrokerRows(BrokerReports.CORRUPT, _ -> corrupt(), row -> row.partition().topic());
  }

  private Set<String> topics(BrokerReports.Topics request) {
    return new TreeSet<>(
        request.topic().isEmpty() ? image.get().topics().topicsByName().keySet() : request.topic());
  }

  private List<LedPartition> led(Set<String> topics) {
    List<LedPartition> led = new ArrayList<>();
    for (String name : topics) {
      HostedTopic topic = partitions.table().topic(name);
      for (int i = 0; topic != null && i < topic.bound(); i++) {
        Partition partition = topic.partition(i);
        PartitionStatus status = partition == null ? null : partition.status();
        if (status != null && status.leads() && status.logStartOffset() >= 0) {
          led.add(
              new LedPartition(
                  status.partition(),
                  status.logStartOffset(),
                  status.highWatermark(),
                  status.bytes(),
                  status.traffic().bytesIn(),
                  status.traffic().bytesOut()));
        }
      }
    }
    return led;
  }

  private List<ReaderPlace> fetchPositions(Set<String> topics) {
    TopicsImage known = image.get().topics();
    List<ReaderPlace> positions = new ArrayList<>();
    for (FetchSessions.Position place : sessions.positions()) {
      String name = place.key().topic();
      TopicImage topic =
          name == null ? known.getTopic(place.key().topicId()) : known.getTopic(name);
      if (topic != null && topics.contains(topic.name())) {
        positions.add(
            new ReaderPlace(
                new TopicPartition(topic.name(), place.key().index()),
                place.offset(),
                place.idleNanos(),
                place.withheldNanos(),
                place.application().clientId()));
      }
    }
    return positions;
  }

  private CompletionStage<List<CorruptRange>> corrupt() {
    CompletableFuture<List<Unrepaired>> ranges = new CompletableFuture<>();
    partitions.repairs().unrepaired(ranges::complete);
    return ranges.thenApply(all ->
        all.stream()
            .map(it ->
                new CorruptRange(it.partition(), it.firstOffset(), it.lastOffset(), it.lost()))
            .toList());
  }

  private MetadataStatus metadataStatus(MetadataImage current) {
    Uuid incarnation = ClusterIncarnation.of(current);
    RepairStatus repair = RepairStatus.of(current);
    return new MetadataStatus(
        ClusterIncarnation.isKnown(incarnation) ? incarnation.toString() : "",
        MetadataRestores.count(current),
        MetadataRestores.isUnconfirmed(current),
        partitions.directories().unlisted().list().entrySet().stream()
            .map(log -> new MetadataStatus.UnlistedLog(log.getValue(), log.getKey().toString()))
            .toList(),
        repair,
        repair == null || repair.startMs() < 0
            ? -1
            : Math.max(0, repair.startMs() - clock.wallMs()),
        RepairStatus.unreportedBrokers(current),
        partitions.incomingCopies().paused(),
        isEmptyBroker(current),
        PrefixUsage.of(current, properties).prefixes().stream()
            .filter(it -> !it.violations().isEmpty())
            .map(it ->
                "prefix '"
                    + it.name()
                    + "' has the limit "
                    + String.join("; and ", it.violations()))
            .toList());
  }

  /// With as many replicas as brokers, another broker has several.
  private boolean isEmptyBroker(MetadataImage current) {
    Supplier<IntStream> replicas =
        () ->
            current.topics().topicsById().values().stream()
                .flatMap(topic -> topic.partitions().values().stream())
                .flatMapToInt(partition -> IntStream.of(partition.replicas));
    return current.cluster().broker(partitions.brokerId()) instanceof BrokerRegistration self
        && self.hasUncordonedDirs()
        && replicas.get().noneMatch(id -> id == self.id())
        && replicas.get().count() >= current.cluster().brokers().size();
  }

  private List<MissingLog> missingLogs() {
    List<MissingLog> logs = new ArrayList<>();
    partitions
        .missing()
        .byDirectory()
        .forEach((directory, replicas) ->
            replicas.forEach(id -> logs.add(new MissingLog(id.topicPartition(), directory))));
    return logs;
  }

  private List<ReplicaConflict> conflicts() {
    List<ReplicaConflict> conflicts = new ArrayList<>();
    for (Partition partition : partitions.table().partitions()) {
      List<Integer> awaited =
          partition.comparison().isWaiting() ? partition.comparison().awaited() : List.of();
      if (!awaited.isEmpty()) {
        conflicts.add(new ReplicaConflict(partition.topicPartition(), awaited, "", -1, false));
      }
    }
    for (var tail : partitions.directories().trash().conflicts()) {
      conflicts.add(
          new ReplicaConflict(
              tail.partition(),
              List.of(),
              tail.folder().toString(),
              tail.startOffset(),
              tail.remote()));
    }
    return conflicts;
  }
}
