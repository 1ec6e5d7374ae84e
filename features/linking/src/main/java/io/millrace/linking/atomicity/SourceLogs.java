package io.millrace.linking.atomicity;

import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.RemoteCluster;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations.PeerInfo;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/// The source's mirrored and internal topics at one moment.
///
/// @param topicIds by local name
record SourceLogs(
    Link link, RemoteCluster remote, RemoteMetadata metadata, Map<String, Uuid> topicIds) {

  static SourceLogs of(LinkHost host, Link link, RemoteMetadata metadata) {
    Map<String, Uuid> ids = new TreeMap<>();
    link.topics(host.image()).forEach((name, topic) -> ids.put(name, topic.topicId()));
    ids.values().retainAll(metadata.topics().keySet());
    metadata.topics().values().stream()
        .filter(topic -> CutStore.INTERNAL_TOPICS.contains(topic.name()))
        .forEach(topic -> ids.put(topic.name(), topic.topicId()));
    return new SourceLogs(link, host.remote(link), metadata, ids);
  }

  /// The source has no PrepareCommit records for the topics that it mirrors itself, so a cut cannot
  /// cover them.
  SourceLogs withoutMirrors(PeerInfo source) {
    Set<String> mirrors = Set.copyOf(source.mirrors());
    Map<String, Uuid> ids = new TreeMap<>(topicIds);
    ids.values().removeIf(id -> mirrors.contains(id.toString()));
    return new SourceLogs(link, remote, metadata, ids);
  }

  /// Asks by name, because a list of all topics omits the forbidden ones.
  static CompletableFuture<Boolean> mayReadInternalTopics(RemoteCluster remote) {
    var request =
        new MetadataRequestData()
            .setAllowAutoTopicCreation(false)
            .setIncludeTopicAuthorizedOperations(true)
            .setTopics(
                CutStore.INTERNAL_TOPICS.stream()
                    .map(name -> new MetadataRequestData.MetadataRequestTopic().setName(name))
                    .toList());
    return remote
        .send(request)
        .thenApply(response ->
            ((MetadataResponseData) response)
                .topics().stream()
                    .allMatch(topic ->
                        topic.errorCode() == Errors.NONE.code()
                            ? (topic.topicAuthorizedOperations() & (1 << AclOperation.READ.code()))
                                != 0
                            : topic.errorCode() != Errors.TOPIC_AUTHORIZATION_FAILED.code()));
  }

  Uuid topicId(TopicPartition partition) {
    return topicIds.getOrDefault(partition.topic(), Uuid.ZERO_UUID);
  }

  @Nullable Node leader(TopicPartition partition) {
    var state = metadata.partition(topicId(partition), partition.partition());
    return state == null ? null : metadata.brokers().get(state.leaderId());
  }

  List<TopicPartition> partitions(String topic) {
    var found = metadata.topics().get(topicIds.getOrDefault(topic, Uuid.ZERO_UUID));
    return IntStream.range(0, found == null ? 0 : found.partitions().size())
        .mapToObj(index -> new TopicPartition(topic, index))
        .toList();
  }

  CompletableFuture<Map<TopicPartition, Long>> endOffsets(
      Collection<TopicPartition> partitions, IsolationLevel isolation) {
    List<TopicIdPartition> ids =
        partitions.stream()
            .map(partition -> new TopicIdPartition(topicId(partition), partition))
            .toList();
    return remote
        .listOffsets(metadata, ids, ListOffsetsRequest.LATEST_TIMESTAMP, isolation)
        .thenApply(offsets -> {
          Map<TopicPartition, Long> byName = new LinkedHashMap<>();
          offsets.forEach((id, offset) -> byName.put(id.topicPartition(), offset));
          return byName;
        });
  }
}
