package io.millrace.metadata.broker;

import io.millrace.log.history.EpochJumps;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.producer.ActiveProducer;
import io.millrace.metadata.controller.ControllerChannel;
import io.millrace.metadata.controller.ControllerReply;
import io.millrace.metadata.identity.MetadataRestores;
import io.millrace.metadata.identity.NodeHistory;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.table.Put;
import io.millrace.runtime.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects metadata that is older than this broker's logs, and then advances producer ids and
/// leader epochs before the broker is unfenced. A reused producer id would make new batches look
/// like duplicates. A reused leader epoch would hide that replicas differ.
///
/// Both advance far beyond the local values, to cover the logs of brokers that return later. Used
/// once, on the loop `metadata`.
public final class RestoreCheck {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreCheck.class);
  private static final int RECORDS_PER_UPDATE = 1_000;
  private static final long RETRY_NANOS = 100_000_000;

  private final EventLoop loop;
  private final ControllerChannel controller;
  private final Supplier<MetadataImage> latestImage;
  private final NodeHistory history;

  /// The highest leader epoch in the local logs, for each topic that is still to be raised.
  private final TreeMap<Uuid, Integer> epochs = new TreeMap<>();

  private long nextProducerId;
  private boolean producersAhead;
  private boolean restored;
  private int knownRestores;

  public RestoreCheck(
      EventLoop loop,
      ControllerChannel controller,
      Supplier<MetadataImage> latestImage,
      NodeHistory history) {
    this.loop = loop;
    this.controller = controller;
    this.latestImage = latestImage;
    this.history = history;
    this.nextProducerId = history.nextProducerId();
  }

  /// Whether the directories' markers show a restore since this broker last ran.
  ///
  /// @param commitLost whether the metadata log lacks a commit that a marker names
  public boolean detect(MetadataImage image, boolean commitLost) {
    int recorded = MetadataRestores.count(image);
    knownRestores = history.restores().orElse(recorded);
    restored = commitLost || recorded > knownRestores || nextProducerId > firstUnissuedId(image);
    return restored;
  }

  private static long firstUnissuedId(MetadataImage image) {
    // The image has -1 until the first block is issued.
    return Math.max(0, image.producerIds().nextProducerId());
  }

  /// Compares the logs, before they are used, with an image that has this process's registration.
  /// This also covers directories without a marker.
  ///
  /// @return whether the markers or the logs show a restore
  public boolean inspect(MetadataImage image, List<HostedLog> logs) {
    long unissued = firstUnissuedId(image);
    for (HostedLog hosted : logs) {
      PartitionRegistration partition =
          image.topics().getPartition(hosted.topicId(), hosted.partition().partition());
      LinkedTopic link = LinkedTopic.of(image, hosted.partition().topic());
      if (partition == null) {
        continue;
      }
      // A mirror has the epochs and producer ids of its source, unless the metadata has lost a
      // switch.
      if (link != null && link.isMirror()) {
        if (hosted.log().latestEpoch() > partition.leaderEpoch) {
          epochs.merge(hosted.topicId(), hosted.log().latestEpoch(), Math::max);
        }
        continue;
      }
      epochs.merge(hosted.topicId(), hosted.log().latestEpoch(), Math::max);
      restored |= hosted.log().latestEpoch() > partition.leaderEpoch;
      for (ActiveProducer producer : hosted.log().producers().activeProducers()) {
        // Clients can invent ids. A huge one must not exhaust the range.
        if (producer.producerId() < unissued + ProducerIds.ERA) {
          nextProducerId = Math.max(nextProducerId, producer.producerId() + 1);
        }
      }
    }
    producersAhead = nextProducerId > unissued;
    return restored;
  }

  /// @param onDone runs once the broker may be unfenced
  public void complete(Runnable onDone) {
    if (restored) {
      LOG.warn(
          "The metadata is older than this broker's logs, as after a restore. Producer ids and leader"
              + " epochs are advanced. Retention and compaction are paused. See `millrace health`");
      raise(onDone);
      return;
    }
    epochs.clear();
    if (producersAhead) {
      LOG.info("The logs contain producer ids that the metadata does not record. They are skipped");
      raise(onDone);
    } else {
      onDone.run();
    }
  }

  private void raise(Runnable onDone) {
    List<LinkUpdate.TopicChange> topics = nextTopics();
    List<Put> count =
        restored ? MetadataRestores.raise(latestImage.get(), knownRestores + 1) : List.of();
    controller.send(
        new LinkUpdate(count, topics, List.of(), List.of(), ProducerIds.nextEra(nextProducerId))
            .toRequest(),
        ApiKeys.INCREMENTAL_ALTER_CONFIGS.latestVersion(),
        loop,
        reply -> onReply(reply, topics, onDone));
  }

  private List<LinkUpdate.TopicChange> nextTopics() {
    TopicsImage image = latestImage.get().topics();
    epochs.keySet().removeIf(id -> image.getTopic(id) == null);
    List<LinkUpdate.TopicChange> topics = new ArrayList<>();
    int records = 0;
    for (var entry : epochs.entrySet()) {
      TopicImage topic = image.getTopic(entry.getKey());
      records += topic.partitions().size();
      if (records > RECORDS_PER_UPDATE && !topics.isEmpty()) {
        break;
      }
      int highest =
          topic.partitions().values().stream()
              .mapToInt(partition -> partition.leaderEpoch)
              .reduce(entry.getValue(), Math::max);
      topics.add(LinkUpdate.TopicChange.atLeast(topic, 0, highest + EpochJumps.METADATA_RESTORE));
    }
    return topics;
  }

  private void onReply(
      ControllerReply reply, List<LinkUpdate.TopicChange> topics, Runnable onDone) {
    Errors error = errorOf(reply);
    if (error == Errors.UNSUPPORTED_VERSION) {
      LOG.warn(
          "The active controller runs Apache Kafka or a release before 0.3, and may reuse producer ids and leader epochs");
      onDone.run();
      return;
    }
    if (error != Errors.NONE) {
      LOG.warn("Producer ids and leader epochs were not advanced: {}", reply);
    }
    // A topic that exceeds the size limit of an update would do so on every retry.
    if (error == Errors.NONE || error == Errors.POLICY_VIOLATION) {
      topics.forEach(topic -> epochs.remove(Uuid.fromString(topic.topicId())));
    }
    if (error == Errors.NONE && epochs.isEmpty()) {
      onDone.run();
    } else {
      loop.schedule(RETRY_NANOS, () -> raise(onDone));
    }
  }

  private static Errors errorOf(ControllerReply reply) {
    if (reply instanceof ControllerReply.Answered(IncrementalAlterConfigsResponseData response)) {
      return response.responses().isEmpty()
          ? Errors.UNSUPPORTED_VERSION
          : Errors.forCode(response.responses().getFirst().errorCode());
    }
    return Errors.REQUEST_TIMED_OUT;
  }
}
