package org.apache.kafka.controller;

import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkUpdate.EpochRaise;
import io.millrace.metadata.link.LinkUpdate.SettingsChange;
import io.millrace.metadata.link.LinkUpdate.TopicChange;
import io.millrace.metadata.link.LinkUpdate.TopicDefinition;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.table.Put;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidUpdateVersionException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.writer.ImageWriterOptions;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// Turns a [LinkUpdate] into metadata records. Kafka has no request that sets a topic id or a
/// leader epoch, so this uses the controller's package-private state, within one write event.
public final class LinkRecords {
  private static final int MAX_RECORDS = 10_000;

  private final QuorumController controller;
  private final ControllerRequestContext context;
  private final ReplicationControlManager replication;
  private final FeatureControlManager features;
  private final List<ApiMessageAndVersion> records = new ArrayList<>();

  /// Conditions are checked against the state before the update, so nothing may change twice.
  private final Set<List<?>> changed = new HashSet<>();

  private LinkRecords(QuorumController controller, ControllerRequestContext context)
      throws ReflectiveOperationException {
    this.controller = controller;
    this.context = context;
    this.replication = controller.replicationControl();
    this.features = RestoredTopics.part(controller, "featureControl", FeatureControlManager.class);
  }

  /// Any thread. A failed condition is reported as INVALID_UPDATE_VERSION.
  public static CompletableFuture<IncrementalAlterConfigsResponseData> write(
      Controller controller,
      ControllerRequestContext context,
      IncrementalAlterConfigsRequestData request) {
    var quorum = (QuorumController) controller;
    LinkUpdate update = LinkUpdate.from(request);
    return quorum
        .appendWriteEvent(
            "updateLinks",
            context.deadlineNs(),
            () -> new LinkRecords(quorum, context).decide(update))
        .handle((offset, failure) -> {
          ApiError error = failure == null ? ApiError.NONE : ApiError.fromThrowable(failure);
          return new IncrementalAlterConfigsResponseData()
              .setResponses(
                  List.of(
                      new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                          .setResourceName(String.valueOf(offset))
                          .setErrorCode(error.error().code())
                          .setErrorMessage(error.message())));
        });
  }

  private ControllerResult<Long> decide(LinkUpdate update) throws ReflectiveOperationException {
    update.puts().forEach(this::put);
    update.topics().forEach(this::change);
    update.settings().forEach(this::configure);
    for (EpochRaise raise : update.raises()) {
      if (LinkedTopic.TABLE.get(this::topicConfigs, raise.topic()) instanceof LinkedTopic topic
          && topic.isMirror()) {
        raise(topic.topicId(), raise.partition(), raise.leaderEpoch());
      }
    }
    RestoredTopics.skipProducerIds(controller, update.firstProducerId(), records);
    if (records.size() > MAX_RECORDS) {
      throw new PolicyViolationException(
          "The change needs more than " + MAX_RECORDS + " metadata records.");
    }
    return ControllerResult.atomicOf(
        records,
        RestoredTopics.part(controller, "offsetControl", OffsetControlManager.class)
                .nextWriteOffset()
            + records.size()
            - 1);
  }

  private Map<String, String> topicConfigs(String name) {
    return controller.configurationControl().currentTopicConfig(name);
  }

  private void put(Put put) {
    claim(put.table(), put.key());
    String current = put.current(this::topicConfigs);
    if (Objects.equals(current, put.value())) {
      return;
    }
    if (!Objects.equals(current, put.expected())) {
      throw conflict();
    }
    ConfigRecord record = put.toRecord();
    if (Utils.utf8Length(record.name() + put.value()) > Short.MAX_VALUE) {
      throw new PolicyViolationException("A link's metadata entry is limited to 32 KB.");
    }
    records.add(new ApiMessageAndVersion(record, (short) 0));
  }

  private void change(TopicChange change) {
    Uuid id = Uuid.fromString(change.topicId());
    claim(id);
    var existing = replication.getTopic(id);
    TopicDefinition creation = change.creation();
    List<ApiMessageAndVersion> added = new ArrayList<>();
    if (existing == null && creation != null) {
      added.addAll(create(creation, change.partitions()));
    } else if (existing != null && creation == null) {
      int partitions = existing.numPartitions(Long.MAX_VALUE);
      for (int index = 0; index < partitions; index++) {
        if (!raise(id, index, change.leaderEpoch()) && change.newEpoch()) {
          throw conflict();
        }
      }
      if (partitions < change.partitions()) {
        replication.createPartitions(
            context,
            new CreatePartitionsTopic()
                .setName(existing.name())
                .setCount(change.partitions())
                .setAssignments(null),
            added);
      }
    } else {
      throw conflict();
    }
    RestoredTopics.assign(added, id, change.leaderEpoch());
    records.addAll(added);
  }

  private void configure(SettingsChange change) {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, change.topic());
    claim(resource);
    Map<String, Map.Entry<AlterConfigOp.OpType, String>> operations = new TreeMap<>();
    change
        .values()
        .forEach((key, value) -> operations.put(key, Map.entry(AlterConfigOp.OpType.SET, value)));
    change
        .deleted()
        .forEach(key -> operations.put(key, Map.entry(AlterConfigOp.OpType.DELETE, "")));
    var result =
        controller.configurationControl().incrementalAlterConfig(resource, operations, false, true);
    ApiError error = result.response();
    if (error.isFailure()) {
      throw error
          .error()
          .exception(
              "Cannot copy the settings of " + change.topic() + ": " + error.messageWithFallback());
    }
    records.addAll(result.records());
  }

  private List<ApiMessageAndVersion> create(TopicDefinition definition, int partitions) {
    claim(Topic.unifyCollisionChars(definition.name()));
    var topic =
        new CreatableTopic()
            .setName(definition.name())
            .setNumPartitions(partitions)
            .setReplicationFactor((short) definition.replicationFactor());
    new TreeMap<>(definition.settings())
        .forEach((key, value) ->
            topic.configs().add(new CreatableTopicConfig().setName(key).setValue(value)));
    var request = new CreateTopicsRequestData();
    request.topics().add(topic);
    var created = replication.createTopics(context, request, Set.of(), true);
    var result = created.response().topics().find(definition.name());
    if (result.errorCode() != Errors.NONE.code()) {
      throw Errors.forCode(result.errorCode())
          .exception("Cannot create " + definition.name() + ": " + result.errorMessage());
    }
    return created.records();
  }

  /// @return whether the partition had a lower leader epoch
  private boolean raise(Uuid topicId, int index, int leaderEpoch) {
    PartitionRegistration partition = replication.getPartition(topicId, index);
    if (partition == null || partition.leaderEpoch >= leaderEpoch) {
      return false;
    }
    claim(topicId, index);

    ApiMessageAndVersion record =
        partition.toRecord(
            topicId,
            index,
            new ImageWriterOptions.Builder(features.metadataVersionOrThrow())
                .setEligibleLeaderReplicasEnabled(features.isElrFeatureEnabled())
                .build());
    ((PartitionRecord) record.message())
        .setLeaderEpoch(leaderEpoch)
        .setPartitionEpoch(partition.partitionEpoch + 1);
    records.add(record);
    return true;
  }

  private void claim(Object... key) {
    if (!changed.add(List.of(key))) {
      throw conflict();
    }
  }

  private static ApiException conflict() {
    return new InvalidUpdateVersionException("The link was changed concurrently. Try again.");
  }
}
