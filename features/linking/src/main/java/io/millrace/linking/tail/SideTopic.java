package io.millrace.linking.tail;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkStatus;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.Requests;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkUpdate.TopicChange;
import io.millrace.metadata.link.LinkUpdate.TopicDefinition;
import io.millrace.metadata.link.SideTopics;
import io.millrace.peer.BrokerClient;
import io.millrace.peer.Leaders;
import io.millrace.peer.ListedOffset;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// One partition of a side topic.
///
/// Each batch has a producer id that is derived from its intended offset, so a late write of a
/// former leader is dropped as a duplicate.
record SideTopic(LinkHost host, String name, Uuid id, int partition) {
  /// Above all ids that a controller issues.
  private static final long FIRST_PRODUCER_ID = 1L << 62;

  private static final int PRODUCE_TIMEOUT_MS = 10_000;
  private static final int FETCH_WAIT_MS = 500;
  private static final String UNLIMITED = String.valueOf(Long.MAX_VALUE);

  private static final Map<String, String> SETTINGS =
      Map.of(
          TopicConfig.CLEANUP_POLICY_CONFIG,
          TopicConfig.CLEANUP_POLICY_DELETE,
          TopicConfig.RETENTION_MS_CONFIG,
          "-1",
          TopicConfig.RETENTION_BYTES_CONFIG,
          "-1",
          TopicConfig.FLUSH_MESSAGES_INTERVAL_CONFIG,
          "1",
          TopicConfig.SEGMENT_BYTES_CONFIG,
          String.valueOf(1 << 30),
          TopicConfig.MAX_MESSAGE_BYTES_CONFIG,
          String.valueOf(100 << 20),
          TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG,
          "CreateTime",
          TopicConfig.MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG,
          UNLIMITED,
          TopicConfig.MESSAGE_TIMESTAMP_AFTER_MAX_MS_CONFIG,
          UNLIMITED);

  /// Creates the side topic or its partition if necessary.
  static CompletableFuture<SideTopic> open(LinkHost host, TopicPartition origin) {
    String name = LinkReport.sideTopicOf(origin.topic());
    MetadataImage image = host.image();
    TopicImage model = image.topics().getTopic(origin.topic());
    int partitions = model.partitions().size();
    if (image.topics().getTopic(name) instanceof TopicImage existing) {
      var side = new SideTopic(host, name, existing.id(), origin.partition());
      side.checkSettings();
      return existing.partitions().size() >= partitions
          ? completedFuture(side)
          : host.update(LinkUpdate.of(TopicChange.atLeast(existing, partitions, 0)))
              .thenApply(_ -> side);
    }
    var random = host.broker().world().entropy().uuid();
    // The shift avoids ids whose text begins with a dash.
    var id = new Uuid(random.getMostSignificantBits() >>> 1, random.getLeastSignificantBits());
    int replicas =
        model.partitions().values().stream()
            .mapToInt(partition -> partition.replicas.length)
            .min()
            .orElse(1);
    return host.update(
            LinkUpdate.of(
                new TopicChange(
                    id.toString(),
                    partitions,
                    0,
                    false,
                    new TopicDefinition(name, replicas, SETTINGS)),
                SideTopics.TABLE.put(image, id, name)))
        .thenApply(_ -> new SideTopic(host, name, id, origin.partition()));
  }

  void checkSettings() {
    var settings =
        host.image()
            .configs()
            .configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, topic().name()));
    if (!TopicConfig.CLEANUP_POLICY_DELETE.equals(settings.get(TopicConfig.CLEANUP_POLICY_CONFIG))
        || !"-1".equals(settings.get(TopicConfig.RETENTION_MS_CONFIG))
        || !"-1".equals(settings.get(TopicConfig.RETENTION_BYTES_CONFIG))) {
      throw new InvalidConfigurationException(
          "The side topic "
              + name
              + " needs cleanup.policy=delete, retention.ms=-1 and retention.bytes=-1.");
    }
  }

  CompletableFuture<Long> startOffset() {
    return offset(ListOffsetsRequest.EARLIEST_TIMESTAMP);
  }

  CompletableFuture<Long> endOffset() {
    return offset(ListOffsetsRequest.LATEST_TIMESTAMP);
  }

  private CompletableFuture<Long> offset(long timestamp) {
    return client()
        .listOffsets(
            List.of(new TopicPartition(name, partition)),
            timestamp,
            IsolationLevel.READ_UNCOMMITTED)
        .thenApply(listed -> ListedOffset.requireAll(listed).values().iterator().next());
  }

  /// The first batch that ends at or above the offset.
  CompletableFuture<RecordBatch> read(long offset) {
    var request = Requests.oneBatch(id, partition, offset, IsolationLevel.READ_UNCOMMITTED);
    // An operator may have enabled tiering.
    return client()
        .send(
            Leaders.of(host.image(), idPartition()),
            request.setMinBytes(1).setMaxWaitMs(FETCH_WAIT_MS))
        .thenApply(response -> {
          var batches =
              FetchResponse.recordsOrFail(Requests.fetched(response, "read " + name))
                  .batchIterator();
          if (!batches.hasNext()) {
            throw Errors.OFFSET_NOT_AVAILABLE.exception(
                LinkStatus.UNREADABLE_OFFSET + offset + " of " + name + ".");
          }
          return batches.next();
        });
  }

  /// Also succeeds if the batch was dropped as a duplicate.
  CompletableFuture<?> append(long endOffset, Collection<SimpleRecord> records) {
    MemoryRecords batch =
        MemoryRecords.withIdempotentRecords(
            Compression.NONE,
            FIRST_PRODUCER_ID + endOffset,
            (short) 0,
            0,
            records.toArray(SimpleRecord[]::new));
    return client()
        .produce(idPartition(), batch, PRODUCE_TIMEOUT_MS)
        .thenAccept(response -> checkAppend(response.errorCode()));
  }

  private void checkAppend(short error) {
    // Another writer has stored a different batch at this offset.
    if (error != Errors.OUT_OF_ORDER_SEQUENCE_NUMBER.code()) {
      Requests.check(error, "write to " + name);
    }
  }

  private TopicImage topic() {
    if (host.image().topics().getTopic(id) instanceof TopicImage topic) {
      return topic;
    }
    throw new UnknownTopicOrPartitionException("The side topic " + name + " was deleted.");
  }

  private TopicIdPartition idPartition() {
    return new TopicIdPartition(id, partition, name);
  }

  /// Fails if the topic was deleted, because another one may have its name by now.
  private BrokerClient client() {
    topic();
    return host.brokers().client();
  }
}
