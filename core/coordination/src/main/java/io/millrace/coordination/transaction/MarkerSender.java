package io.millrace.coordination.transaction;

import io.millrace.coordination.transaction.MarkerWriter.Marker;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.ResponseHandler;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Timer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells partitions how transactions have ended, until all know.
///
/// What waits for one broker goes there together, while at most a few requests are under way. A
/// marker that may have been written is written again: the second one changes nothing, as long as
/// the transaction does not count as complete. From then on the producer may have begun the next
/// one, in older clients with the same epoch, which it would end. So an ending is remembered until
/// [#forget]. Belongs to its loop.
final class MarkerSender {

  private static final Logger LOG = LoggerFactory.getLogger(MarkerSender.class);

  private static final int MAX_UNDER_WAY = 4;
  private static final int TIMEOUT_MS = 10_000;
  private static final long RETRY_NANOS = 20_000_000L;

  private static final class Work {
    final Ending ending;
    final Set<TopicPartition> left;
    final List<Runnable> waiters = new ArrayList<>();
    boolean over;

    Work(Ending ending) {
      this.ending = ending;
      this.left = new LinkedHashSet<>(ending.transaction().partitions());
    }

    Marker marker() {
      Transaction ended = ending.transaction();
      return new Marker(
          ended.producerId(),
          ended.epoch(),
          ending.coordinatorEpoch(),
          ended.isCommitted(),
          ended.version());
    }
  }

  private static final class Outbox {
    final Map<Work, List<TopicPartition>> waiting = new LinkedHashMap<>();
    int underWay;
  }

  private final EventLoop loop;
  private final int nodeId;
  private final SpreadConnections links;
  private final Supplier<MetadataImage> image;
  private final MarkerWriter local;
  private final Consumer<Ending> onTold;
  private final Map<String, Work> works = new LinkedHashMap<>();
  private final Map<Integer, Outbox> outboxes = new TreeMap<>();

  /// @param local for partitions that this broker leads
  /// @param onTold when all partitions of a transaction know
  MarkerSender(
      EventLoop loop,
      int nodeId,
      SpreadConnections links,
      Supplier<MetadataImage> image,
      MarkerWriter local,
      Consumer<Ending> onTold) {
    this.loop = loop;
    this.nodeId = nodeId;
    this.links = links;
    this.image = image;
    this.local = local;
    this.onTold = onTold;
  }

  void tell(Ending ending) {
    Work work = new Work(ending);
    Work before = works.get(ending.transactionalId());
    if (before != null
        && before.marker().equals(work.marker())
        && before.ending.transaction().isSameDecision(ending.transaction())) {
      return;
    }
    works.put(ending.transactionalId(), work);
    if (before != null) {
      before.over = true;
      work.waiters.addAll(before.waiters);
    }
    dispatch(work, List.copyOf(work.left));
  }

  /// Runs `then` when the id's transaction has ended, after `mostNanos`, or at once where none is
  /// ending here.
  void whenEnded(String transactionalId, long mostNanos, Runnable then) {
    Work work = works.get(transactionalId);
    if (work == null || work.over) {
      then.run();
      return;
    }
    boolean[] done = new boolean[1];
    Runnable once =
        () -> {
          if (!done[0]) {
            done[0] = true;
            then.run();
          }
        };
    Timer timeout = loop.schedule(mostNanos, once);
    work.waiters.add(() -> {
      timeout.cancel();
      once.run();
    });
  }

  /// Another coordinator goes on with what this shard has decided.
  void drop(TopicPartition shard) {
    works
        .values()
        .removeIf(work -> {
          boolean gone = work.ending.shard().equals(shard);
          if (gone) {
            work.over = true;
            work.waiters.forEach(Runnable::run);
          }
          return gone;
        });
  }

  /// False once the transaction is complete, or its shard was unloaded.
  boolean isPending(Ending ending) {
    return works.get(ending.transactionalId()) instanceof Work work && work.ending.equals(ending);
  }

  /// It is written and committed that the transaction is complete.
  void forget(Ending ending) {
    works.computeIfPresent(
        ending.transactionalId(), (_, work) -> work.ending.equals(ending) ? null : work);
  }

  private void dispatch(Work work, Collection<TopicPartition> partitions) {
    if (work.over) {
      return;
    }
    Set<Integer> brokers = new LinkedHashSet<>();
    List<TopicPartition> leaderless = new ArrayList<>();
    for (TopicPartition partition : partitions) {
      TopicImage topic = image.get().topics().getTopic(partition.topic());
      PartitionRegistration known =
          topic == null ? null : topic.partitions().get(partition.partition());
      if (known == null) {
        // It was deleted; whoever makes a topic of that name begins anew.
        work.left.remove(partition);
      } else if (known.leader < 0) {
        leaderless.add(partition);
      } else if (known.leader == nodeId) {
        local.write(
            partition,
            work.marker(),
            error -> loop.execute(() -> onResult(work, partition, error)));
      } else {
        outbox(known.leader).waiting.computeIfAbsent(work, _ -> new ArrayList<>()).add(partition);
        brokers.add(known.leader);
      }
    }
    if (!leaderless.isEmpty()) {
      again(work, leaderless);
    }
    brokers.forEach(this::flush);
    finishIfTold(work);
  }

  private void again(Work work, Collection<TopicPartition> partitions) {
    loop.schedule(RETRY_NANOS, () -> dispatch(work, partitions));
  }

  private Outbox outbox(int broker) {
    return outboxes.computeIfAbsent(broker, _ -> new Outbox());
  }

  private void flush(int broker) {
    Outbox outbox = outbox(broker);
    if (outbox.waiting.isEmpty() || outbox.underWay >= MAX_UNDER_WAY) {
      return;
    }
    Map<Work, List<TopicPartition>> sent = new LinkedHashMap<>(outbox.waiting);
    outbox.waiting.clear();
    outbox.underWay++;
    WriteTxnMarkersRequestData request = new WriteTxnMarkersRequestData();
    sent.forEach((work, partitions) -> request.markers().add(encode(work, partitions)));
    links.send(
        broker,
        PeerRequest.of(request),
        TIMEOUT_MS,
        ResponseHandler.parsed(
            ApiKeys.WRITE_TXN_MARKERS,
            message ->
                SpreadConnections.runOn(
                    loop,
                    () -> {
                      outbox.underWay--;
                      onAnswer(sent, (WriteTxnMarkersResponseData) message);
                      flush(broker);
                    }),
            failure ->
                SpreadConnections.runOn(
                    loop,
                    () -> {
                      outbox.underWay--;
                      LOG.debug(
                          "broker {} did not receive the transaction markers of {}: {}",
                          broker,
                          sent.keySet(),
                          failure);
                      sent.forEach(this::again);
                      flush(broker);
                    })));
  }

  private static WritableTxnMarker encode(Work work, List<TopicPartition> partitions) {
    Map<String, WritableTxnMarkerTopic> topics = new TreeMap<>();
    for (TopicPartition partition : partitions) {
      topics
          .computeIfAbsent(partition.topic(), name -> new WritableTxnMarkerTopic().setName(name))
          .partitionIndexes()
          .add(partition.partition());
    }
    Marker marker = work.marker();
    return new WritableTxnMarker()
        .setProducerId(marker.producerId())
        .setProducerEpoch(marker.epoch())
        .setCoordinatorEpoch(marker.coordinatorEpoch())
        .setTransactionResult(marker.commit())
        .setTransactionVersion((byte) marker.version())
        .setTopics(List.copyOf(topics.values()));
  }

  private void onAnswer(
      Map<Work, List<TopicPartition>> sent, WriteTxnMarkersResponseData response) {
    Map<Long, Map<TopicPartition, Errors>> results = new TreeMap<>();
    for (var marker : response.markers()) {
      Map<TopicPartition, Errors> errors =
          results.computeIfAbsent(marker.producerId(), _ -> new LinkedHashMap<>());
      for (var topic : marker.topics()) {
        for (var partition : topic.partitions()) {
          errors.put(
              new TopicPartition(topic.name(), partition.partitionIndex()),
              Errors.forCode(partition.errorCode()));
        }
      }
    }
    sent.forEach((work, partitions) -> {
      Map<TopicPartition, Errors> errors =
          results.getOrDefault(work.ending.transaction().producerId(), Map.of());
      for (TopicPartition partition : partitions) {
        onResult(work, partition, errors.getOrDefault(partition, Errors.UNKNOWN_SERVER_ERROR));
      }
    });
  }

  private void onResult(Work work, TopicPartition partition, Errors error) {
    if (work.over) {
      return;
    }
    switch (error) {
      case NONE -> work.left.remove(partition);
      case INVALID_PRODUCER_EPOCH -> {
        // The producer writes there with a later epoch, which it only gets when this is over.
        LOG.info("{} has a newer producer epoch than {}", partition, work.ending);
        work.left.remove(partition);
      }
      case TRANSACTION_COORDINATOR_FENCED -> {
        LOG.info("{} has a newer coordinator epoch than {}", partition, work.ending);
        work.over = true;
        works.remove(work.ending.transactionalId(), work);
        work.waiters.forEach(Runnable::run);
      }
      default -> {
        LOG.debug(
            "{} did not accept the transaction marker of {}: {}", partition, work.ending, error);
        again(work, List.of(partition));
      }
    }
    finishIfTold(work);
  }

  private void finishIfTold(Work work) {
    if (!work.over && work.left.isEmpty()) {
      work.over = true;
      onTold.accept(work.ending);
      work.waiters.forEach(Runnable::run);
    }
  }
}
