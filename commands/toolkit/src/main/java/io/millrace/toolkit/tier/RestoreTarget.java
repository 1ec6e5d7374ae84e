package io.millrace.toolkit.tier;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.plan.Review;
import io.millrace.admin.recovery.RecoveryOperations;
import io.millrace.admin.recovery.RecoveryOperations.TierRestoreRequest;
import io.millrace.tiering.store.StoreSettings;
import io.millrace.tiering.store.objects.ProbeObjects;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.client.Failures;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Gatherers;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.jspecify.annotations.Nullable;

/// The cluster that topics are restored into.
public record RestoreTarget(Admin admin, String clusterId) {

  private static final Duration LEADER_PATIENCE = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final int TIMEOUT_MS = 30_000;

  /// Their ids fit one protocol string.
  private static final int TOPICS_PER_REVIEW = 1_000;

  public static RestoreTarget of(Admin admin) {
    return new RestoreTarget(
        admin, Failures.await("the cluster id", admin.describeCluster().clusterId()));
  }

  /// A drill needs brokers that cannot change the store, and a takeover needs brokers that can.
  public void checkBrokers(boolean drill) {
    List<ConfigResource> brokers =
        Failures.await("brokers", admin.describeCluster().nodes()).stream()
            .map(node -> new ConfigResource(ConfigResource.Type.BROKER, node.idString()))
            .toList();
    var configs = admin.describeConfigs(brokers).values();
    for (ConfigResource broker : brokers) {
      if (!drill && Failures.failedWith(AuthorizationException.class, configs, broker)) {
        continue;
      }
      String name = "broker " + broker.name();
      ConfigEntry entry = Failures.await(name, configs, broker).get(StoreSettings.READ_ONLY);
      boolean readOnly = entry != null && Boolean.parseBoolean(entry.value());
      if (drill && !readOnly) {
        throw CommandFailure.failed(
            name + " could change the store",
            "for a drill, start every broker of this cluster with "
                + StoreSettings.READ_ONLY
                + "=true");
      }
      if (!drill && readOnly) {
        throw CommandFailure.failed(
            name + " has " + StoreSettings.READ_ONLY + "=true",
            "add --drill, or remove the setting for a takeover");
      }
    }
  }

  public static ManagementClient management(Admin admin) {
    return new ManagementClient(admin, TIMEOUT_MS);
  }

  /// Lets the next call wait for leaders and coordinators, unless the user has set a time-out.
  public static void allowSlowCall(boolean userTimeout) {
    Deadline.current().renew();
    if (!userTimeout) {
      Deadline.current().extend(Duration.ofMillis(TIMEOUT_MS));
    }
  }

  /// Asks a broker for the risks. A marker lets it distinguish the command's store from a copy.
  public Review review(OpenStore store, List<String> topicIds, boolean drill) {
    Long marker = drill || topicIds.isEmpty() ? null : writeMarker(store.probes());
    try {
      return topicIds.stream().gather(Gatherers.windowFixed(TOPICS_PER_REVIEW)).toList().stream()
          .map(ids -> review(new TierRestoreRequest(ids, marker)))
          .reduce(Review.SAFE, Review::and);
    } finally {
      if (marker != null) {
        OpenStore.await(store.probes().deleteMarker(marker));
      }
    }
  }

  private Review review(TierRestoreRequest request) {
    Deadline deadline = Deadline.current();
    deadline.renew();
    // A management call gets half of the remaining time, and this one needs all of `--timeout`.
    deadline.remaining().ifPresent(deadline::extend);
    var management = new ManagementClient(admin, Integer.MAX_VALUE);
    return Failures.awaitSince08(
        "the review", management.read(RecoveryOperations.REVIEW_TIER_RESTORE, request));
  }

  /// Null with read-only credentials, which are enough for a plan.
  private static @Nullable Long writeMarker(ProbeObjects probes) {
    long nonce = probes.newNonce();
    try {
      OpenStore.await(probes.writeMarker(nonce, ""));
      return nonce;
    } catch (CommandFailure _) {
      return null;
    }
  }

  /// The settings that a new topic inherits; empty if the caller may not see them.
  public Map<String, String> topicDefaults(String name) {
    var config = Map.of(name, create(new NewTopic(name, 1, (short) 1), true).config(name));
    Map<String, String> defaults = new HashMap<>();
    if (!Failures.failedWith(ApiException.class, config, name)) {
      Config found = Failures.await("topic " + name, config, name);
      found.entries().forEach(entry -> defaults.put(entry.name(), entry.value()));
    }
    return defaults;
  }

  public void validate(NewTopic topic) {
    Failures.await("topic " + topic.name(), create(topic, true).all());
  }

  /// @return false if the cluster has the topic already
  public boolean create(NewTopic topic) {
    var created = create(topic, false).values();
    if (Failures.failedWith(TopicExistsException.class, created, topic.name())) {
      return false;
    }
    Failures.await("topic " + topic.name(), created, topic.name());
    return true;
  }

  private CreateTopicsResult create(NewTopic topic, boolean validateOnly) {
    return admin.createTopics(List.of(topic), new CreateTopicsOptions().validateOnly(validateOnly));
  }

  /// Waits until the leader serves the remote segments, and restores the log start.
  public void finish(StoredPartition stored) {
    if (stored.segments() == 0) {
      return;
    }
    TopicPartition partition = stored.id().topicPartition();
    long deadline = System.nanoTime() + LEADER_PATIENCE.toNanos();
    while (offset(partition, OffsetSpec.latest()) < stored.end()) {
      if (System.nanoTime() - deadline > 0) {
        throw CommandFailure.failed(
            "the leader of " + partition + " has not loaded its remote segments",
            "check that the brokers' tier.store names this store, and run this command again");
      }
      Deadline.current().renew();
      LockSupport.parkNanos(PAUSE.toNanos());
    }
    Deadline.current().renew();
    if (offset(partition, OffsetSpec.earliest()) < stored.start()) {
      Failures.await(
          "partition " + partition,
          admin
              .deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(stored.start())))
              .all());
    }
  }

  /// -1 while the partition has no leader that serves.
  private long offset(TopicPartition partition, OffsetSpec which) {
    var answer =
        Map.of(partition, admin.listOffsets(Map.of(partition, which)).partitionResult(partition));
    return Failures.failedWith(RetriableException.class, answer, partition)
        ? -1
        : Failures.await("partition " + partition, answer, partition).offset();
  }
}
