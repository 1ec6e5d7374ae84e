package io.millrace.acceptance.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.wire.Connection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.requests.FetchRequest;
import org.junit.jupiter.api.Test;

/// Clients that keep a node's memory for themselves: requests that they never finish, and answers
/// that they never read. Together they ask for ten times what the node has.
@OnlyMillrace
class HoardingTest {
  private static final int MIB = 1 << 20;
  private static final int UNFINISHED = 6;
  private static final int SLOW_READERS = 10;
  private static final int ANNOUNCED = 98_000_000;
  private static final int STORED = 30;
  private static final short FETCH_WITH_NAMES = 12;

  @Test
  void theOthersAreServed() throws IOException {
    List<Connection> hoarders = new ArrayList<>();
    try (NodeProcess node = LittleMemory.node("", "").serve()) {
      String topic = fill(node.clients());
      try (Neighbours neighbours = new Neighbours(node.clients())) {
        for (int i = 0; i < UNFINISHED; i++) {
          hoarders.add(new Connection(node.bootstrap()));
          announce(hoarders.getLast());
        }
        for (int i = 0; i < SLOW_READERS; i++) {
          hoarders.add(new Connection(node.bootstrap()));
          hoarders.getLast().send(fetch(topic), i);
        }
        // As long as it takes to answer somebody who wants as much, and reads it.
        assertThat(node.clients().readAll(topic)).hasSize(STORED);
        assertThat(neighbours.finish()).isPositive();
        LittleMemory.mustBeWell(node);
      } finally {
        for (Connection hoarder : hoarders) {
          hoarder.close();
        }
      }
    }
  }

  private static String fill(Clients clients) {
    String topic = clients.topic("large", 1, Map.of("max.message.bytes", "" + 2 * MIB));
    clients.produce(
        STORED, _ -> new ProducerRecord<>(topic, "x".repeat(MIB)), "max.request.size", 2 * MIB);
    return topic;
  }

  /// Sends as much of it as the node takes, until the connection is closed.
  private static void announce(Connection connection) {
    Thread.ofVirtual()
        .start(() -> {
          try {
            // Produce, version 3: its header is all that is sound.
            connection.sendBytes(
                ByteBuffer.allocate(16).putInt(ANNOUNCED).putInt(3).putInt(1).putInt(-1).array());
            for (int sent = 12; sent < ANNOUNCED - MIB; sent += MIB) {
              connection.sendBytes(new byte[MIB]);
            }
          } catch (IOException _) {
            // The test is over.
          }
        });
  }

  private static FetchRequest fetch(String topic) {
    TopicPartition partition = new TopicPartition(topic, 0);
    var all = new FetchRequest.PartitionData(Uuid.ZERO_UUID, 0, 0, 9 * MIB, Optional.empty());
    return FetchRequest.Builder.forConsumer(FETCH_WITH_NAMES, 500, 1, Map.of(partition, all))
        .setMaxBytes(9 * MIB)
        .build(FETCH_WITH_NAMES);
  }
}
