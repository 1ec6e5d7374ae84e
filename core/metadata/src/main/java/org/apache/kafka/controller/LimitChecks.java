package org.apache.kafka.controller;

import io.millrace.metadata.limit.Footprint;
import io.millrace.metadata.limit.PrefixUsage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.jspecify.annotations.Nullable;

/// Checks the requests of clients against the limits of prefixes, in the controller event that
/// applies them, so that concurrent requests cannot exceed a limit together. Kafka validates each
/// request first: its errors take precedence, and a topic that it refuses takes no room from the
/// next.
public final class LimitChecks {

  /// Marks a client's reassignment. Those of nodes repair and restore, and are not checked.
  public static final class ClientContext extends ControllerRequestContext {
    public ClientContext(ControllerRequestContext context) {
      super(context.requestHeader(), context.principal(), context.deadlineNs());
    }
  }

  final QuorumController controller;
  private final LiveUsage live;

  public LimitChecks(QuorumController controller, Map<String, ?> staticProperties) {
    this.controller = controller;
    this.live = new LiveUsage(controller, staticProperties);
  }

  /// Takes every batch that the controller writes, on its thread.
  public void onAppend(List<ApiMessageAndVersion> records) {
    live.onAppend(records);
  }

  /// Any thread.
  public CompletableFuture<CreateTopicsResponseData> createTopics(
      ControllerRequestContext context,
      CreateTopicsRequestData request,
      Set<String> describable,
      boolean forwarded) {
    if (request.topics().isEmpty()) {
      return controller.createTopics(context, request, describable, forwarded);
    }
    return controller.appendWriteEvent(
        "createTopics",
        context.deadlineNs(),
        () -> {
          List<CreatableTopicResult> refused = refuseTopics(context, request, forwarded);
          refused.forEach(it -> request.topics().remove(request.topics().find(it.name())));
          var result =
              controller
                  .replicationControl()
                  .createTopics(context, request, describable, forwarded);
          result.response().topics().addAll(refused);
          return result;
        });
  }

  private List<CreatableTopicResult> refuseTopics(
      ControllerRequestContext context, CreateTopicsRequestData request, boolean forwarded) {
    PrefixUsage usage = live.current();
    Set<String> names =
        request.topics().stream()
            .map(CreatableTopic::name)
            .filter(usage::covers)
            .collect(Collectors.toSet());
    List<CreatableTopicResult> refused = new ArrayList<>();
    if (names.isEmpty()) {
      return refused;
    }
    var trial = request.duplicate().setValidateOnly(true);
    var results =
        controller
            .replicationControl()
            .createTopics(withoutQuota(context), trial, names, forwarded);
    for (CreatableTopic topic : request.topics()) {
      CreatableTopicResult valid = results.response().topics().find(topic.name());
      if (names.contains(topic.name()) && valid.errorCode() == Errors.NONE.code()) {
        Map<String, String> settings = new HashMap<>();
        topic.configs().forEach(it -> settings.put(it.name(), it.value()));
        Footprint after =
            new Footprint(List.of(), live.defaults().replicaBytes(settings))
                .withMorePartitions(valid.numPartitions(), valid.replicationFactor());
        if (admit(usage, topic.name(), after) instanceof String refusal) {
          refused.add(
              new CreatableTopicResult()
                  .setName(topic.name())
                  .setErrorCode(Errors.POLICY_VIOLATION.code())
                  .setErrorMessage(refusal));
        }
      }
    }
    return refused;
  }

  /// Any thread.
  public CompletableFuture<List<CreatePartitionsTopicResult>> createPartitions(
      ControllerRequestContext context, List<CreatePartitionsTopic> topics, boolean validateOnly) {
    if (topics.isEmpty()) {
      return controller.createPartitions(context, topics, validateOnly);
    }
    return controller.appendWriteEvent(
        "createPartitions",
        context.deadlineNs(),
        () -> {
          PrefixUsage usage = live.current();
          List<CreatePartitionsTopicResult> results = new ArrayList<>();
          List<CreatePartitionsTopic> accepted = new ArrayList<>();
          for (CreatePartitionsTopic topic : topics) {
            if (refuseGrowth(usage, context, topic) instanceof String refusal) {
              results.add(
                  new CreatePartitionsTopicResult()
                      .setName(topic.name())
                      .setErrorCode(Errors.POLICY_VIOLATION.code())
                      .setErrorMessage(refusal));
            } else {
              accepted.add(topic);
            }
          }
          var result = controller.replicationControl().createPartitions(context, accepted);
          results.addAll(result.response());
          return ControllerResult.atomicOf(validateOnly ? List.of() : result.records(), results);
        });
  }

  private @Nullable String refuseGrowth(
      PrefixUsage usage, ControllerRequestContext context, CreatePartitionsTopic topic) {
    if (!usage.covers(topic.name())) {
      return null;
    }
    ReplicationControlManager replication = controller.replicationControl();
    int added =
        replication.createPartitions(withoutQuota(context), List.of(topic)).records().size();
    if (added == 0) {
      return null;
    }
    int factor = replication.getPartition(replication.getTopicId(topic.name()), 0).replicas.length;
    return admit(usage, topic.name(), usage.get(topic.name()).withMorePartitions(added, factor));
  }

  /// @param records those that Kafka would write for a request
  Map<ConfigResource, ApiError> refuseSettings(List<ApiMessageAndVersion> records) {
    PrefixUsage usage = live.current();
    Map<String, Map<String, String>> settings = new TreeMap<>();
    for (ApiMessageAndVersion record : records) {
      if (record.message() instanceof ConfigRecord change
          && LiveUsage.isOfTopic(change)
          && usage.covers(change.resourceName())) {
        settings
            .computeIfAbsent(change.resourceName(), topic -> new HashMap<>(live.settings(topic)))
            .compute(change.name(), (_, _) -> change.value());
      }
    }
    Map<String, Footprint> after = new LinkedHashMap<>();
    settings.forEach((topic, values) ->
        after.put(
            topic,
            new Footprint(usage.get(topic).replicas(), live.defaults().replicaBytes(values))));
    // Reductions come first, so that one request can move room from one topic to another.
    var changes = new ArrayList<>(after.entrySet());
    changes.sort(
        Comparator.comparing(
            it -> it.getValue().diskBytes().subtract(usage.get(it.getKey()).diskBytes())));
    Map<ConfigResource, ApiError> refused = new LinkedHashMap<>();
    for (var change : changes) {
      if (admit(usage, change.getKey(), change.getValue()) instanceof String refusal) {
        refused.put(
            new ConfigResource(ConfigResource.Type.TOPIC, change.getKey()),
            new ApiError(Errors.POLICY_VIOLATION, refusal));
      }
    }
    return refused;
  }

  /// The changes of a topic's replica counts pass or fail together.
  ///
  /// @return the refusals, by partition
  Map<Integer, String> refuseReplicas(String topic, List<ReassignablePartition> changes) {
    PrefixUsage usage = live.current();
    Footprint before = usage.get(topic);
    Uuid id = controller.replicationControl().getTopicId(topic);
    int minReplicas =
        usage.prefixesOf(topic).stream().mapToInt(PrefixUsage.Prefix::minReplicas).max().orElse(0);
    List<Integer> counts = new ArrayList<>(before.replicas());
    List<Integer> judged = new ArrayList<>();
    for (ReassignablePartition change : changes) {
      int index = change.partitionIndex();
      if (change.replicas() != null
          && index >= 0
          && index < counts.size()
          && !isMoveOrRepair(
              controller.replicationControl().getPartition(id, index),
              change.replicas(),
              minReplicas)) {
        counts.set(index, change.replicas().size());
        judged.add(index);
      }
    }
    Map<Integer, String> refused = new HashMap<>();
    if (!judged.isEmpty()
        && admit(usage, topic, new Footprint(counts, before.replicaBytes()))
            instanceof String why) {
      judged.forEach(index -> refused.put(index, why));
    }
    return refused;
  }

  /// A repair drops or substitutes the replicas of stopped brokers, or adds replicas up to the
  /// minimum.
  private boolean isMoveOrRepair(PartitionRegistration now, List<Integer> target, int minReplicas) {
    int count = now.replicas.length - now.removingReplicas.length;
    List<Integer> stopped =
        Arrays.stream(now.replicas)
            .filter(id -> !controller.clusterControl().isUnfenced(id))
            .boxed()
            .toList();
    long keptStopped = stopped.stream().filter(target::contains).count();
    return target.size() < count
        ? target.size() >= count - (stopped.size() - keptStopped)
        : target.size() - keptStopped <= Math.max(count, minReplicas);
  }

  /// Reserves the room for the rest of this event.
  ///
  /// @return why the change is refused, or null
  private @Nullable String admit(PrefixUsage usage, String topic, Footprint after) {
    String refusal = usage.refusal(topic, after);
    if (refusal == null) {
      usage.put(topic, after);
      live.invalidate(topic);
    }
    return refusal;
  }

  private static ControllerRequestContext withoutQuota(ControllerRequestContext context) {
    return new ControllerRequestContext(
        context.requestHeader(), context.principal(), context.deadlineNs());
  }
}
