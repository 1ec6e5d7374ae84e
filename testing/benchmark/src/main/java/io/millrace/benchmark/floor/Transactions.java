package io.millrace.benchmark.floor;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Makes the replicated writes and the requests between nodes that a transaction requires
/// (KIP-890), in their order:
///
/// 1. The coordinator writes a state for each request that brings new partitions, before their
///    leader appends. The first one waits for the previous transaction's markers, and also stands
///    for its completion.
/// 2. The group's coordinator writes the offsets, whose partition is added in the same way.
/// 3. The coordinator writes the decision, responds, and has each leader write the markers.
///
/// States and offsets are batches of a typical size that nobody reads. Every transaction commits.
final class Transactions {
  private static final ByteBuffer STATE =
      MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[150])).buffer();

  private final NodeState state;
  private final int self;
  private final List<FollowerConnection> nodes;
  private final Followers followers;
  private final Map<Long, Producer> producers = new HashMap<>();

  private static final class Producer {
    final List<Replica> partitions = new ArrayList<>();
    final List<Runnable> awaitingMarkers = new ArrayList<>();
    boolean isEnding;
  }

  /// @param self the index of this node
  /// @param nodes connections to the client listeners of the other nodes, in the order of their ids
  Transactions(NodeState state, int self, List<FollowerConnection> nodes, Followers followers) {
    this.state = state;
    this.self = self;
    this.nodes = nodes;
    this.followers = followers;
  }

  /// Has the producer's coordinator add partitions that this node leads.
  void add(long producerId, List<Replica> partitions, Runnable then) {
    int coordinator = state.coordinatorLog(producerId).leader();
    if (coordinator == self) {
      addHere(producerId, partitions, then);
      return;
    }
    Response request = Response.request(ApiKeys.ADD_PARTITIONS_TO_TXN);
    ByteBuf out = request.bytes().writeLong(producerId).writeInt(partitions.size());
    for (Replica partition : partitions) {
      request.putId(partition.topicId());
      out.writeInt(partition.index());
    }
    send(coordinator, request.end(), then);
  }

  /// @param in the body of another node's request from [#add]
  void onAdd(ByteBuffer in, Runnable then) {
    long producerId = in.getLong();
    List<Replica> partitions = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      partitions.add(state.replica(new Uuid(in.getLong(), in.getLong()), in.getInt()));
    }
    addHere(producerId, partitions, then);
  }

  private void addHere(long producerId, List<Replica> partitions, Runnable then) {
    Producer producer = producers.computeIfAbsent(producerId, _ -> new Producer());
    if (producer.isEnding) {
      producer.awaitingMarkers.add(() -> addHere(producerId, partitions, then));
    } else {
      producer.partitions.addAll(partitions);
      write(List.of(state.coordinatorLog(producerId)), STATE, then);
    }
  }

  void commitOffsets(TxnOffsetCommitRequestData request, Runnable then) {
    List<Replica> log = List.of(state.coordinatorLog(request.groupId().hashCode()));
    add(request.producerId(), log, () -> write(log, STATE, then));
  }

  void end(EndTxnRequestData request, Runnable then) {
    Producer producer = producers.computeIfAbsent(request.producerId(), _ -> new Producer());
    producer.isEnding = true;
    write(
        List.of(state.coordinatorLog(request.producerId())),
        STATE,
        () -> {
          then.run();
          writeMarkers(producer, request);
        });
  }

  private void writeMarkers(Producer producer, EndTxnRequestData request) {
    var commit = new EndTransactionMarker(ControlRecordType.COMMIT, 0);
    ByteBuffer marker =
        MemoryRecords.withEndTransactionMarker(
                request.producerId(), request.producerEpoch(), commit)
            .buffer();
    var byLeader = producer.partitions.stream().collect(Collectors.groupingBy(Replica::leader));
    producer.partitions.clear();
    var written =
        new Countdown(
            byLeader.size() + 1,
            () -> {
              producer.isEnding = false;
              producer.awaitingMarkers.forEach(Runnable::run);
              producer.awaitingMarkers.clear();
            });
    byLeader.values().forEach(partitions -> write(partitions, marker, written));
    written.run();
  }

  /// Produces one batch to partitions that have the same leader.
  private void write(List<Replica> partitions, ByteBuffer batch, Runnable then) {
    ByteBuf frame = Appends.request(partitions, batch);
    int leader = partitions.getFirst().leader();
    if (leader != self) {
      send(leader, frame, then);
      return;
    }
    try {
      Appends.apply(frame, state);
      followers.replicate(frame, partitions, then);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      frame.release();
    }
  }

  private void send(int node, ByteBuf frame, Runnable then) {
    nodes.get(node < self ? node : node - 1).forward(frame, then);
    frame.release();
    followers.turn().requestFlush();
  }
}
