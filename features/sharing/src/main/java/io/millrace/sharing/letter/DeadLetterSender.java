package io.millrace.sharing.letter;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.codec.BatchLimits;
import io.millrace.metadata.config.DeadLetterSettings;
import io.millrace.metadata.config.QueueSettings;
import io.millrace.network.request.ErrorResponses;
import io.millrace.peer.BrokerClient;
import io.millrace.replication.partition.AppendResult;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.waiting.PendingAck;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Faults;
import io.millrace.runtime.Timer;
import io.millrace.sharing.ShareContext;
import io.millrace.sharing.window.DeliveryRange;
import io.millrace.sharing.window.ShareSettings;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.config.ServerConfigs;

/// Writes dead letters with `acks=all`. Confined to its loop.
public final class DeadLetterSender {
  private static final String ENABLE = "errors.deadletterqueue.group.enable";
  private static final int TIMEOUT_MS = 5_000;
  private static final short ACKS_ALL = -1;

  /// Bounds the memory of batches when many share-partitions have letters at once.
  private static final int MAX_IN_FLIGHT = 4;

  /// @param ranges ascending offsets of `source`
  public record Letters(
      String group, ShareSettings settings, Partition source, List<DeliveryRange> ranges) {}

  /// @param lastOffset the last offset whose letter is committed
  /// @param incomplete the number of letters without the copy that the group requests
  public record Stored(long lastOffset, int incomplete) {}

  private final ShareContext context;
  private final EventLoop loop;
  private final BrokerClient brokers;
  private final ArrayDeque<Runnable> queued = new ArrayDeque<>();
  private int inFlight;

  public DeadLetterSender(ShareContext context, EventLoop loop) {
    this.context = context;
    this.loop = loop;
    this.brokers =
        new BrokerClient(
            context.peers(),
            "dead-letters-" + context.nodeId(),
            context.image(),
            loop,
            2 * TIMEOUT_MS);
  }

  /// Makes one attempt, and calls one of the callbacks in a later step of the loop.
  ///
  /// @param onFailure receives the reason; the letters may have been stored nevertheless
  public void send(Letters letters, Consumer<Stored> onStored, Consumer<String> onFailure) {
    queued.add(() ->
        CompletableFuture.completedFuture(letters)
            .thenCompose(this::write)
            .whenComplete((stored, failure) ->
                loop.execute(() -> {
                  inFlight--;
                  startNext();
                  if (failure == null) {
                    onStored.accept(stored);
                  } else {
                    Throwable cause = ErrorResponses.unwrap(failure);
                    Faults.contain(cause);
                    onFailure.accept(String.valueOf(cause.getMessage()));
                  }
                })));
    startNext();
  }

  private void startNext() {
    if (inFlight < MAX_IN_FLIGHT && !queued.isEmpty()) {
      inFlight++;
      queued.remove().run();
    }
  }

  private CompletableFuture<Stored> write(Letters letters) {
    MetadataImage image = context.image().get();
    authorize(letters, image);
    TopicImage topic = target(letters, image);
    Map<String, String> config =
        image
            .configs()
            .configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()));
    if (!Boolean.parseBoolean(config.getOrDefault(ENABLE, "").strip())) {
      throw new ApiException("the topic needs " + ENABLE + "=true");
    }
    String topicLimit = config.get(TopicConfig.MAX_MESSAGE_BYTES_CONFIG);
    int maxBytes =
        topicLimit == null
            ? context.config().get().getInt(ServerConfigs.MESSAGE_MAX_BYTES_CONFIG)
            : Integer.parseInt(topicLimit.strip());
    int index = letters.source().id().partition() % topic.partitions().size();
    return CompletableFuture.supplyAsync(() -> build(letters, maxBytes), context.workers())
        .thenComposeAsync(
            batch ->
                produce(topic, index, batch.records())
                    .thenApply(error -> {
                      error.maybeThrow();
                      return new Stored(batch.lastOffset(), batch.incomplete());
                    }),
            loop);
  }

  private void authorize(Letters letters, MetadataImage image) {
    ShareSettings settings = letters.settings();
    UnaryOperator<String> stored = key -> DeadLetterSettings.value(image, letters.group(), key);
    // The settings are cached, and the image has only the authors of its own settings.
    if (!settings.deadLetterTopic().equals(stored.apply(DeadLetterSettings.TOPIC))
        || settings.copyRecord()
            != Boolean.parseBoolean(stored.apply(DeadLetterSettings.COPY_RECORD))
        || settings.queue().copyHeaders()
            != Boolean.parseBoolean(stored.apply(QueueSettings.COPY_HEADERS))) {
      throw new ApiException("the group's settings are changing");
    }
    if (!context.letterAuthorizer().allows(image, letters.group(), letters.source().id().topic())) {
      throw new ApiException(
          "the user that set them up lacks READ on the source or WRITE on the destination."
              + " Grant both, or set the group's errors.deadletterqueue settings again as a user that has them");
    }
  }

  private TopicImage target(Letters letters, MetadataImage image) {
    AbstractConfig broker = context.config().get();
    String name = letters.settings().deadLetterTopic();
    String prefix =
        broker.getString(GroupCoordinatorConfig.ERRORS_DEADLETTERQUEUE_TOPIC_NAME_PREFIX_CONFIG);
    // Kafka's default would put the letters outside the prefix of a team.
    if (broker
            .originals()
            .containsKey(GroupCoordinatorConfig.ERRORS_DEADLETTERQUEUE_TOPIC_NAME_PREFIX_CONFIG)
        && !name.startsWith(prefix)) {
      throw new ApiException("the topic's name must start with " + prefix);
    }
    if (name.equals(letters.source().id().topic())) {
      throw new ApiException("the group consumes this topic, so each letter would cause another");
    }
    TopicImage topic = image.topics().getTopic(name);
    if (topic != null) {
      return topic;
    }
    if (broker.getBoolean(
        GroupCoordinatorConfig.ERRORS_DEADLETTERQUEUE_AUTO_CREATE_TOPICS_ENABLE_CONFIG)) {
      CreatableTopic created =
          new CreatableTopic()
              .setName(name)
              .setNumPartitions(CreateTopicsRequest.NO_NUM_PARTITIONS)
              .setReplicationFactor(CreateTopicsRequest.NO_REPLICATION_FACTOR);
      created.configs().add(new CreatableTopicConfig().setName(ENABLE).setValue("true"));
      created
          .configs()
          .add(
              new CreatableTopicConfig()
                  .setName(TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG)
                  .setValue(TimestampType.LOG_APPEND_TIME.name));
      context.createTopic().accept(created);
    }
    throw new ApiException("the topic does not exist");
  }

  private DeadLetterBatch build(Letters letters, int maxBytes) {
    try {
      return DeadLetterBatch.build(
          letters, Math.min(maxBytes, BatchLimits.WHOLE_RECORD), context.world().clock().wallMs());
    } catch (IOException e) {
      throw new ApiException("the original record cannot be read: " + e.getMessage(), e);
    }
  }

  private CompletableFuture<Errors> produce(TopicImage topic, int index, MemoryRecords records) {
    Partition local = context.leader(topic.id(), index);
    if (local != null) {
      return append(local, records);
    }
    return brokers
        .produce(new TopicIdPartition(topic.id(), index, topic.name()), records, TIMEOUT_MS)
        .handle((response, failure) -> {
          if (failure != null) {
            throw new ApiException("the leader of partition " + index + " is unreachable", failure);
          }
          return Errors.forCode(response.errorCode());
        });
  }

  private CompletableFuture<Errors> append(Partition partition, MemoryRecords records) {
    AppendResult appended = new AppendResult();
    partition
        .appends()
        .append(
            records.buffer(),
            0,
            records.sizeInBytes(),
            ACKS_ALL,
            AppendOrigin.CLIENT,
            ApiKeys.PRODUCE.latestVersion(),
            -1,
            appended);
    CompletableFuture<Errors> result = new CompletableFuture<>();
    PendingAck ack = PendingAck.of(result::complete);
    Errors immediate =
        appended.error() != Errors.NONE
            ? appended.error()
            : partition
                .appends()
                .awaitAck(appended.leaderEpoch(), appended.lastOffset() + 1, true, ack);
    if (immediate != null) {
      return CompletableFuture.completedFuture(immediate);
    }
    Timer timeout =
        loop.schedule(
            MILLISECONDS.toNanos(TIMEOUT_MS),
            () -> {
              partition.appends().cancelAck(ack);
              result.complete(Errors.REQUEST_TIMED_OUT);
            });
    return result.whenComplete((_, _) -> timeout.cancel());
  }

  public void close() {
    brokers.close();
  }
}
