package io.millrace.cli.tier;

import io.millrace.cli.client.AdminCommand;
import io.millrace.cli.client.Failures;
import io.millrace.cli.command.CommandFailure;
import io.millrace.cli.command.Console;
import io.millrace.cli.command.Logging;
import io.millrace.log.producer.ProducerSnapshot;
import io.millrace.metadata.controller.TopicOrigin;
import io.millrace.tiering.store.PartitionManifest;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace tier restore`. A run that was cut short can be repeated.
///
/// 1. The segments are announced, so that no leader ever finds the topic without them.
/// 2. The controller creates the topic under its old id. Each leader begins behind its last
///    segment.
/// 3. The log starts are raised to where they were.
@Command(
    name = "restore",
    description = {
      "Bring the topics of a lost cluster back from its store, with settings and offsets.",
      "The new cluster runs with the same tier.store. The old one must never run again."
    })
final class TierRestore extends AdminCommand {
  /// Elections that the lost cluster may have held after its last manifest. Clients ignore a leader
  /// whose epoch is below one that they have seen.
  private static final int UNSEEN_EPOCHS = 1_000;

  private static final Duration LEADER_PATIENCE = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofMillis(100);

  @Mixin StoreOptions source = new StoreOptions();

  @Option(
      names = {"-r", "--replication-factor"},
      paramLabel = "R",
      description = "Replicas of each partition (default: as before).")
  @Nullable Short replicas;

  @Option(
      names = "--topic-config",
      paramLabel = "KEY=VALUE",
      description = "Wins over the stored setting, e.g. retention.ms=-1. Repeatable.")
  Map<String, String> overrides = new LinkedHashMap<>();

  @Option(
      names = "--allow-missing",
      description = "Restore a topic although some of its objects are missing.")
  boolean allowMissing;

  @Option(names = "--execute", description = "Restore them; otherwise the plan is only shown.")
  boolean execute;

  TierRestore(Console console) {
    super(console);
  }

  @Override
  protected void check() {
    Logging.forCommand(console.err());
    source.settings();
    if (overrides.containsKey(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG)) {
      throw CommandFailure.usage(
          "a restored topic is always tiered", "leave remote.storage.enable out");
    }
  }

  @Override
  protected int run(Admin admin) {
    try (OpenStore store = new OpenStore(source.settings())) {
      Map<String, TopicListing> existing =
          Failures.await("topics", admin.listTopics().namesToListings());
      var topics =
          store.partitions(source.topics).stream()
              .collect(
                  Collectors.groupingBy(
                      TopicIdPartition::topic, TreeMap::new, Collectors.toList()));
      int status =
          each(
              topics.entrySet(),
              topic -> restore(admin, store, topic.getValue(), existing.get(topic.getKey())));
      if (!execute && !json.wanted()) {
        console.note(
            "Nothing was restored: --execute does it. The old cluster must never run again.");
      }
      return status;
    }
  }

  private void restore(
      Admin admin,
      OpenStore store,
      List<TopicIdPartition> partitions,
      @Nullable TopicListing existing) {
    String name = partitions.getFirst().topic();
    progress = "topic " + name;
    List<Uuid> ids = partitions.stream().map(TopicIdPartition::topicId).distinct().toList();
    if (ids.size() > 1) {
      throw CommandFailure.failed(
          "the store has several topics named " + name + ": " + ids,
          "name one by its id; `millrace tier verify --quick --json` shows them");
    }
    if (existing != null && !existing.topicId().equals(ids.getFirst())) {
      throw CommandFailure.failed(
          "the cluster has another topic named " + name,
          "stop its clients and delete it, or restore into another cluster");
    }
    List<PartitionManifest> manifests =
        partitions.stream().map(each -> manifest(store, each)).toList();
    if (existing == null) {
      create(admin, newTopic(store, manifests), manifests);
    }
    for (PartitionManifest manifest : manifests) {
      StoredPartition stored = StoredPartition.of(manifest);
      if (execute && stored.segments() > 0) {
        finish(admin, stored);
      }
      print(stored, existing != null);
      if (existing == null && stored.segments() == 0 && stored.start() > 0) {
        console.note(
            stored.id().topicPartition()
                + " has no remote segment left: it begins at 0, not at "
                + stored.start()
                + ".");
      }
    }
  }

  private PartitionManifest manifest(OpenStore store, TopicIdPartition partition) {
    Verification found = Verification.of(store, partition, false);
    if (!found.problems().isEmpty() && !allowMissing) {
      throw CommandFailure.failed(
          partition.topicPartition() + ": " + found.problems().getFirst(),
          "`millrace tier verify` lists all damage; --allow-missing restores the topic as it is");
    }
    return found.manifest();
  }

  private NewTopic newTopic(OpenStore store, List<PartitionManifest> manifests) {
    PartitionManifest newest =
        Collections.max(manifests, Comparator.comparingLong(TierRestore::lastCopyMs));
    var origin =
        new TopicOrigin(
            newest.partition().topicId(),
            manifests.stream().mapToInt(PartitionManifest::leaderEpoch).max().orElseThrow()
                + UNSEEN_EPOCHS,
            manifests.stream()
                .mapToLong(each -> highestProducerId(store, each))
                .max()
                .orElseThrow());
    Map<String, String> settings = new TreeMap<>(newest.settings());
    settings.putAll(overrides);
    settings.put(TopicOrigin.KEY, origin.text());
    return new NewTopic(
            newest.partition().topic(),
            manifests.stream().mapToInt(PartitionManifest::partitions).max().orElseThrow(),
            replicas == null ? (short) newest.replicas() : replicas)
        .configs(settings);
  }

  private static long lastCopyMs(PartitionManifest manifest) {
    return manifest.segments().stream()
        .mapToLong(RemoteLogSegmentMetadata::eventTimestampMs)
        .max()
        .orElse(0);
  }

  private static long highestProducerId(OpenStore store, PartitionManifest manifest) {
    return manifest.segments().isEmpty()
        ? 0
        : ProducerSnapshot.highestId(
            store.ask(it -> it.index(manifest.segments().getLast(), IndexType.PRODUCER_SNAPSHOT)));
  }

  private void create(Admin admin, NewTopic topic, List<PartitionManifest> manifests) {
    String what = "topic " + topic.name();
    Failures.await(
        what,
        admin.createTopics(List.of(topic), new CreateTopicsOptions().validateOnly(true)).all());
    if (execute) {
      try (var announcer = new SegmentAnnouncer(admin, client, source.settings())) {
        announcer.announce(manifests.stream().flatMap(each -> each.segments().stream()).toList());
      }
      Failures.await(what, admin.createTopics(List.of(topic)).all());
    }
  }

  private static void finish(Admin admin, StoredPartition stored) {
    TopicPartition partition = stored.id().topicPartition();
    long deadline = System.nanoTime() + LEADER_PATIENCE.toNanos();
    while (offset(admin, partition, OffsetSpec.latest()) < stored.end()) {
      if (System.nanoTime() - deadline > 0) {
        throw CommandFailure.failed(
            "the leader of " + partition + " does not take up its remote segments",
            "check that the brokers' tier.store names this store, and run this command again");
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
    if (offset(admin, partition, OffsetSpec.earliest()) < stored.start()) {
      Failures.await(
          "partition " + partition,
          admin
              .deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(stored.start())))
              .all());
    }
  }

  /// -1 while the partition has no leader that serves.
  private static long offset(Admin admin, TopicPartition partition, OffsetSpec which) {
    var answer =
        Map.of(partition, admin.listOffsets(Map.of(partition, which)).partitionResult(partition));
    return Failures.failedWith(RetriableException.class, answer, partition)
        ? -1
        : Failures.await("partition " + partition, answer, partition).offset();
  }

  private void print(StoredPartition stored, boolean existed) {
    String state = existed ? "present" : execute ? "restored" : "planned";
    if (json.wanted()) {
      Map<String, Object> line = stored.toJson();
      line.put("state", state);
      console.json(line);
    } else {
      console.line(stored + "  " + state);
    }
  }
}
