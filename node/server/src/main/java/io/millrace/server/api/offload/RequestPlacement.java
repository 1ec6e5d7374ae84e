package io.millrace.server.api.offload;

import static io.millrace.network.request.message.Placement.BLOCKING;
import static io.millrace.network.request.message.Placement.COORDINATOR_SCAN;
import static io.millrace.network.request.message.Placement.INLINE;
import static io.millrace.network.request.message.Placement.QUEUED;

import io.millrace.network.request.message.ApiDescriptor;
import io.millrace.network.request.message.Placement;
import io.millrace.server.api.config.AlterConfigsHandler;
import io.millrace.server.api.config.IncrementalAlterConfigsHandler;
import io.millrace.server.api.data.ListOffsetsHandler;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;

/// The placement of one request: that of its API, unless its body shows that it is cheaper or more
/// expensive.
final class RequestPlacement {
  private static final int MAX_INLINE_NAMES = 20;
  private static final int MAX_INLINE_PARTITIONS = 200;

  private RequestPlacement() {}

  static Placement of(ApiMessage body, TopicsImage topics) {
    return switch (body) {
      case AddPartitionsToTxnRequestData add when isSmall(add) -> INLINE;
      // Without a transactional id, its authorization may search all ACLs.
      case InitProducerIdRequestData init when init.transactionalId() != null -> INLINE;
      case OffsetFetchRequestData fetch when !namesPartitions(fetch) -> COORDINATOR_SCAN;
      case MetadataRequestData metadata when isSmall(metadata, topics) -> INLINE;
      case FindCoordinatorRequestData find when find.coordinatorKeys().size() <= MAX_INLINE_NAMES ->
          INLINE;
      case ListOffsetsRequestData list -> ofListOffsets(list);
      case AlterConfigsRequestData alter when AlterConfigsHandler.readsFiles(alter) -> BLOCKING;
      case IncrementalAlterConfigsRequestData alter
          when IncrementalAlterConfigsHandler.readsFiles(alter) ->
          BLOCKING;
      default -> ApiDescriptor.of(ApiKeys.forId(body.apiKey())).placement();
    };
  }

  private static boolean namesPartitions(OffsetFetchRequestData body) {
    return body.topics() != null
        && body.groups().size() <= 1
        && body.groups().stream().allMatch(it -> it.topics() != null);
  }

  /// A small request may overtake a large one: a producer ends no transaction before the response.
  private static boolean isSmall(AddPartitionsToTxnRequestData body) {
    int partitions = 0;
    for (var topic : body.v3AndBelowTopics()) {
      partitions += topic.partitions().size();
    }
    for (var transaction : body.transactions()) {
      for (var topic : transaction.topics()) {
        partitions += topic.partitions().size();
      }
    }
    return body.transactions().size() <= 1 && partitions <= MAX_INLINE_NAMES;
  }

  /// An empty list means all topics in version 0.
  private static boolean isSmall(MetadataRequestData body, TopicsImage topics) {
    List<MetadataRequestTopic> named = body.topics();
    if (named == null
        || named.isEmpty()
        || named.size() > MAX_INLINE_NAMES
        || body.includeTopicAuthorizedOperations()) {
      return false;
    }
    int partitions = 0;
    for (MetadataRequestTopic requested : named) {
      boolean byId = requested.name() == null || !requested.topicId().equals(Uuid.ZERO_UUID);
      TopicImage topic =
          byId ? topics.getTopic(requested.topicId()) : topics.getTopic(requested.name());
      if (topic == null) {
        return false; // It may have to be created.
      }
      partitions += topic.partitions().size();
    }
    return partitions <= MAX_INLINE_PARTITIONS;
  }

  private static Placement ofListOffsets(ListOffsetsRequestData body) {
    if (ListOffsetsHandler.searchesByTime(body)) {
      return BLOCKING;
    }
    int partitions = 0;
    for (ListOffsetsTopic topic : body.topics()) {
      partitions += topic.partitions().size();
    }
    return body.topics().size() <= MAX_INLINE_NAMES && partitions <= MAX_INLINE_PARTITIONS
        ? INLINE
        : QUEUED;
  }
}
