package io.millrace.cli.tier;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.config.SettingUnits;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.cli.client.AdminCommand;
import io.millrace.cli.command.AcceptOption;
import io.millrace.cli.command.Logging;
import io.millrace.cli.command.PlanOutput;
import io.millrace.tiering.store.Owner;
import io.millrace.tiering.store.PartitionManifest;
import io.millrace.tiering.store.objects.Inventory;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.tier.OpenStore;
import io.millrace.toolkit.tier.RestoreOwnership;
import io.millrace.toolkit.tier.RestorePlan;
import io.millrace.toolkit.tier.RestoreTarget;
import io.millrace.toolkit.tier.SegmentAnnouncer;
import io.millrace.toolkit.tier.StoredPartition;
import io.millrace.toolkit.tier.StoredTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Restores topics from a store. A run that was cut short can be repeated.
///
/// 1. The former owner is fenced, unless this is a drill. Of overlapping restores, one does that.
/// 2. The segments are announced, so that no leader ever finds the topic without them.
/// 3. The controller creates the topic under its old id. Each leader begins behind its last
///    segment.
/// 4. The log starts are raised to where they were.
abstract class RestoreCommand extends AdminCommand {

  @Mixin StoreOptions source = new StoreOptions();

  @Option(
      names = {"-r", "--replication-factor"},
      paramLabel = "R",
      description = "Replicas of each partition (default: as before).")
  @Nullable Short replicas;

  @Option(
      names = "--topic-config",
      paramLabel = "KEY=VALUE",
      description = "Overrides a stored setting, e.g. retention.ms=-1. Repeatable.")
  Map<String, String> overrides = new LinkedHashMap<>();

  @Option(
      names = "--allow-missing",
      description = "Restore a topic although some of its objects are missing or damaged.")
  boolean allowMissing;

  @Option(
      names = "--drill",
      description =
          "Restore a copy that leaves the store and its owner unchanged. The brokers need tier.read.only=true.")
  boolean drill;

  @Option(
      names = "--quick",
      description = "Check only the names and sizes of objects, not their checksums.")
  boolean quick;

  @Option(names = "--execute", description = "Restore them; otherwise the plan is only shown.")
  boolean execute;

  @Mixin AcceptOption accept = new AcceptOption();

  private Review review = Review.SAFE;

  /// Null for a plan or a drill.
  private @Nullable RestoreOwnership ownership;

  RestoreCommand(Console console) {
    super(console);
  }

  @Override
  protected void check() {
    Logging.forCommand(console.err());
    client.defaultToNode(source.config);
    if (overrides.containsKey(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG)) {
      throw CommandFailure.usage(
          "a restored topic is always tiered", "leave remote.storage.enable out");
    }
  }

  /// The broker's review of the topics that the cluster lacks.
  final Review review(Admin admin, OpenStore store, Collection<List<TopicIdPartition>> topics) {
    RestoreTarget target = RestoreTarget.of(admin);

    Set<String> existing = Failures.await("topics", admin.listTopics().names());
    progress = "checking whether the store's owner is running";
    List<TopicIdPartition> missing =
        restorable(store, topics).stream().filter(it -> !existing.contains(it.topic())).toList();
    ownership = execute && !drill ? new RestoreOwnership(store, missing) : null;
    return target.review(
        store, missing.stream().map(it -> it.topicId().toString()).distinct().toList(), drill);
  }

  private static List<TopicIdPartition> restorable(
      OpenStore store, Collection<List<TopicIdPartition>> topics) {
    List<TopicIdPartition> restorable = new ArrayList<>(store.ask(Inventory::partitions));
    restorable.retainAll(topics.stream().flatMap(List::stream).collect(Collectors.toSet()));
    return restorable;
  }

  /// Prints the plan of each topic, and applies it with `--execute`.
  ///
  /// @return the exit status
  final int restoreTopics(Admin admin, OpenStore store, Collection<List<TopicIdPartition>> topics) {
    RestoreTarget target = RestoreTarget.of(admin);
    Map<String, TopicListing> existing =
        Failures.await("topics", admin.listTopics().namesToListings());
    List<TopicIdPartition> restorable = restorable(store, topics);
    int status =
        each(
            topics,
            found -> {
              TopicIdPartition id = found.getFirst();
              checkName(id, restorable, existing.get(id.topic()));
              StoredTopic topic = read(store, found);
              if (existing.containsKey(id.topic())) {
                resume(target, id.topic(), topic);
              } else {
                restore(target, store, id.topic(), topic);
              }
            });
    if (execute && review.risks().stream().anyMatch(it -> it.kind() == Risk.Kind.TWO_WRITERS)) {
      progress = "notifying the former owner";
      store.announceTakeover(
          restorable.stream().map(it -> it.topicId().toString()).distinct().toList());
    }
    return status;
  }

  /// Shows the review. With `--execute`, fails unless its risks are accepted.
  final void requireConsent(Review result) {
    review = result;
    if (execute) {
      accept.require(review);
    }
    if (!json.wanted()) {
      console.flush();
      PlanOutput.print(console, review);
    }
  }

  private static void checkName(
      TopicIdPartition id, List<TopicIdPartition> restorable, @Nullable TopicListing existing) {
    List<Uuid> ids =
        restorable.stream()
            .filter(each -> each.topic().equals(id.topic()))
            .map(TopicIdPartition::topicId)
            .distinct()
            .toList();
    if (ids.size() > 1) {
      throw CommandFailure.failed(
          "the store has several topics named " + id.topic() + ": " + ids,
          "name one by its id; `millrace tier verify --quick --json` shows them");
    }
    if (existing != null && !existing.topicId().equals(id.topicId())) {
      throw CommandFailure.failed(
          "the cluster has another topic named " + id.topic(),
          "stop its clients and delete it, or restore into another cluster");
    }
  }

  private StoredTopic read(OpenStore store, List<TopicIdPartition> found) {
    String name = found.getFirst().topic();
    progress = "topic " + name;
    StoredTopic topic = StoredTopic.read(store, found, !quick);
    topic.problems().forEach(console::note);
    if (topic.newest().isEmpty()) {
      throw CommandFailure.failed(
          "topic " + name + " has no intact manifest", "put one back from a backup of the store");
    }
    if (!topic.problems().isEmpty() && !allowMissing) {
      throw CommandFailure.failed(
          "topic " + name + " has missing or damaged objects",
          "put them back, or restore the topic as it is with --allow-missing");
    }
    return topic;
  }

  /// Completes a run that was cut short after it created the topic.
  private void resume(RestoreTarget target, String name, StoredTopic topic) {
    String owner = topic.owner().map(Owner::clusterId).orElse(target.clusterId());
    if (!drill && !owner.equals(target.clusterId())) {
      throw CommandFailure.failed(
          "this cluster has topic " + name + ", but cluster " + owner + " owns its objects",
          "if it is a mirror, use `millrace link failover`. Otherwise, "
              + "to take them over, delete the topic here, which leaves the store unchanged, and restore it");
    }
    for (PartitionManifest manifest : topic.manifests()) {
      // The owner may have stored more since the drill began.
      if (execute && !drill) {
        target.finish(StoredPartition.of(manifest));
      }
      print(manifest, "present", Map.of());
    }
  }

  private void restore(RestoreTarget target, OpenStore store, String name, StoredTopic topic) {
    RestorePlan plan =
        RestorePlan.of(
            topic,
            topic.origin(store),
            replicas,
            SettingUnits.convert(overrides),
            target.topicDefaults(name),
            drill);
    plan.checkTarget(target.clusterId());
    target.validate(plan.newTopic());
    long nowMs = System.currentTimeMillis();
    if (!json.wanted()) {
      plan.lines(nowMs).forEach(console::line);
      console.flush();
    }
    List<PartitionManifest> manifests = topic.manifests();
    if (execute) {
      Owner owner = new Owner(target.clusterId(), plan.origin().leaderEpoch());
      if (ownership != null) {
        manifests = ownership.takeOver(manifests, owner);
      }
      try (var announcer =
          new SegmentAnnouncer(target.admin(), client.connect(), source.settings())) {
        announcer.announce(manifests.stream().flatMap(each -> each.segments().stream()).toList());
      }
      if (!target.create(plan.newTopic())) {
        throw ownership == null
            ? RestoreOwnership.topicExists(name)
            : ownership.onTopicExists(manifests, owner);
      }
      manifests.forEach(each -> target.finish(StoredPartition.of(each)));
      if (ownership != null) {
        ownership.confirm(manifests, owner);
      }
    }
    manifests.forEach(
        each -> print(each, execute ? "restored" : "planned", plan.toJson(each, nowMs)));
  }

  private void print(PartitionManifest manifest, String state, Map<String, Object> plan) {
    StoredPartition stored = StoredPartition.of(manifest);
    if (json.wanted()) {
      Map<String, Object> line = stored.toJson();
      line.put("state", state);
      line.putAll(plan);
      line.put("review", ApiJson.toMap(review));
      console.json(line);
    } else {
      console.line(stored + "  " + state);
    }
  }
}
