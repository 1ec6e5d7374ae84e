package io.millrace.toolkit.tier;

import io.millrace.runtime.real.RealWorld;
import io.millrace.tiering.host.TierLane;
import io.millrace.tiering.restore.OwnerProbe;
import io.millrace.tiering.store.Owner;
import io.millrace.tiering.store.PartitionManifest;
import io.millrace.tiering.store.SegmentStore.Done;
import io.millrace.tiering.store.StoreSettings;
import io.millrace.tiering.store.objects.BackupObjects;
import io.millrace.tiering.store.objects.Inventory;
import io.millrace.tiering.store.objects.ObjectSegmentStore;
import io.millrace.tiering.store.objects.ProbeObjects;
import io.millrace.tiering.store.objects.Takeovers.Ownership;
import io.millrace.tiering.store.open.SegmentStores;
import io.millrace.tiering.store.transfer.Call;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.input.TextInput;
import java.nio.file.FileSystemException;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigException;

/// A store while a command uses it.
public final class OpenStore implements AutoCloseable {
  private final String url;
  private final RealWorld world = RealWorld.builder().loops(1).build();
  private final ObjectSegmentStore store;

  public OpenStore(StoreSettings settings) {
    url = settings.getString(StoreSettings.STORE);
    try {
      store = SegmentStores.ofObjects(settings, world);
    } catch (ConfigException e) {
      world.close();
      throw CommandFailure.usage(String.valueOf(e.getMessage()), "");
    }
  }

  /// @throws CommandFailure with what the store says
  public <T> T ask(Function<Inventory, Call<T>> question) {
    return await(question.apply(store.inventory()));
  }

  public BackupObjects backups() {
    return store.backups();
  }

  ProbeObjects probes() {
    return store.probes();
  }

  Optional<Owner> owner(TopicIdPartition partition) {
    return await(store.owners().find(partition));
  }

  void verifyOwner(TopicIdPartition partition) {
    await(store.owners().verify(partition));
  }

  Ownership ownership(TopicIdPartition partition) {
    return await(store.takeovers(world.loops().getFirst()).ownership(partition));
  }

  boolean takeOverFrom(TopicIdPartition partition, Ownership expected, Owner owner) {
    return await(store.takeovers(world.loops().getFirst()).takeOver(partition, expected, owner));
  }

  boolean confirmTakeover(TopicIdPartition partition, Owner owner) {
    return await(store.takeovers(world.loops().getFirst()).confirm(partition, owner));
  }

  void giveBack(TopicIdPartition partition, Owner owner, Owner former) {
    await(store.owners().giveBack(partition, owner, former));
  }

  /// Fences the former owner.
  ///
  /// @return the manifest as the former owner has left it; a new, empty one if it is lost
  PartitionManifest takeOver(TopicIdPartition partition, Owner owner) {
    await(store.owners().takeOver(partition, owner));
    return ask(it -> it.intactManifest(partition))
        .orElseGet(() -> {
          PartitionManifest empty = PartitionManifest.empty(partition, owner.leaderEpoch() - 1);
          OpenStore.<Done>await(then -> store.writeManifest(empty, then));
          return empty;
        });
  }

  public void announceTakeover(List<String> topicIds) {
    await(
        new OwnerProbe(store.probes(), new TierLane(world.loops().getFirst()))
            .announceTakeover(topicIds));
  }

  public static <T> T await(Call<T> call) {
    CompletableFuture<T> answer = call.toFuture();
    Deadline.current().renew();
    try (var _ = Deadline.current().pause()) { // The store has its own time-outs.
      return answer.join();
    } catch (CompletionException e) {
      Throwable cause = Objects.requireNonNull(e.getCause());
      String reason =
          cause instanceof FileSystemException file && file.getReason() == null
              ? ": " + TextInput.reason(file)
              : "";
      throw CommandFailure.failed(cause.getMessage() + reason, "");
    }
  }

  /// Like [#topics], for a store that may have none.
  public Collection<List<TopicIdPartition>> allTopics() {
    return partitions().isEmpty() ? List.of() : topics(List.of());
  }

  private Set<TopicIdPartition> partitions() {
    return partitions(List.of());
  }

  /// Omits deleted topics that are kept for the trash, unless `topics` has their ids.
  private Set<TopicIdPartition> partitions(List<String> topics) {
    Set<TopicIdPartition> all = new LinkedHashSet<>(ask(Inventory::partitions));
    all.addAll(ask(Inventory::ownedPartitions));
    for (TopicIdPartition each : ask(Inventory::segmentFolders)) {
      if (!all.contains(each) && !ask(it -> it.sizes(each)).isEmpty()) {
        all.add(each);
      }
    }
    Set<Uuid> deleted =
        ask(Inventory::deletedPartitions).stream()
            .map(TopicIdPartition::topicId)
            .collect(Collectors.toSet());
    all.removeIf(
        each -> deleted.contains(each.topicId()) && !topics.contains(each.topicId().toString()));
    return all;
  }

  /// The partitions that have any object, grouped by topic id.
  ///
  /// @param topics names or ids; empty for all
  public Collection<List<TopicIdPartition>> topics(List<String> topics) {
    Set<TopicIdPartition> all = partitions(topics);
    if (all.isEmpty()) {
      throw CommandFailure.failed(
          url + " holds no topic",
          "name the store as the brokers' tier.store does; a topic appears with its first remote segment");
    }
    for (String topic : topics) {
      if (all.stream().noneMatch(each -> isOf(topic, each))) {
        List<Uuid> deleted = deletedIds(topic);
        throw CommandFailure.failed(
            url + " holds no topic " + topic,
            deleted.isEmpty()
                ? "`millrace tier verify --quick` lists what it holds"
                : "it still has deleted topics of that name, which you can name by id: " + deleted);
      }
    }
    return all.stream()
        .filter(each -> topics.isEmpty() || topics.stream().anyMatch(topic -> isOf(topic, each)))
        .sorted(
            Comparator.comparing(TopicIdPartition::topic)
                .thenComparing(TopicIdPartition::partition))
        .collect(
            Collectors.groupingBy(
                TopicIdPartition::topicId, LinkedHashMap::new, Collectors.toList()))
        .values();
  }

  /// The ids of the deleted topics that the store keeps for the trash.
  ///
  /// @param topic a name or an id
  public List<Uuid> deletedIds(String topic) {
    return ask(Inventory::deletedPartitions).stream()
        .filter(each -> isOf(topic, each))
        .map(TopicIdPartition::topicId)
        .distinct()
        .toList();
  }

  private static boolean isOf(String topic, TopicIdPartition partition) {
    return topic.equals(partition.topic()) || topic.equals(partition.topicId().toString());
  }

  @Override
  public void close() {
    store.close();
    world.close();
  }
}
