package io.millrace.simulation.model;

import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// One transaction, or one batch outside of transactions.
public final class Write {
  static final long NEVER = Long.MAX_VALUE;

  /// Where a partition acknowledged a record.
  ///
  /// @param topicId zero if the producer's protocol version names topics
  /// @param offset -1 if unknown
  /// @param sentNanos of the request that was acknowledged
  /// @param broker that received that request
  record Placement(Uuid topicId, long offset, long sentNanos, int broker) {
    static final Placement UNKNOWN = new Placement(Uuid.ZERO_UUID, -1, 0, -1);
  }

  /// A record of this write.
  ///
  /// @param value unique in the run
  /// @param input the value that this record is a copy of
  record Item(
      Write write, TopicPartition partition, String key, String value, @Nullable String input) {
    Placement placement() {
      return write.placements.getOrDefault(value, Placement.UNKNOWN);
    }

    long offset() {
      return placement().offset;
    }

    /// True also if either id is unknown.
    boolean mayBeIn(Uuid topicId) {
      Uuid own = placement().topicId;
      return own.equals(topicId) || own.equals(Uuid.ZERO_UUID) || topicId.equals(Uuid.ZERO_UUID);
    }

    boolean isTombstone() {
      return value.endsWith(ClientHistory.TOMBSTONE);
    }

    /// A delayed retry of a plain producer can follow its later records.
    boolean maySupersede(Item other) {
      return key.equals(other.key)
          && !equals(other)
          && partition.equals(other.partition)
          && (write.acknowledgedNanos > other.write.beganNanos
              || write.producer.kind() == ClientKind.PLAIN);
    }

    /// Identity hashes are constant in a simulation, so that of the write would not do.
    @Override
    public int hashCode() {
      return value.hashCode();
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Item item && value.equals(item.value);
    }

    @Override
    public String toString() {
      return value
          + " of "
          + partition
          + " ("
          + write
          + (offset() >= 0 ? ", offset " + offset() : "")
          + ")";
    }
  }

  final Program.Client producer;
  final String cluster;
  final long beganNanos;
  final List<Item> items = new ArrayList<>();
  final Map<String, Placement> placements = new TreeMap<>();
  long storedNanos = NEVER;
  long acknowledgedNanos = NEVER;

  /// When all records were known to be committed in their logs. A transaction is acknowledged
  /// before its markers are written; its producer's next record proves that they were.
  long completedNanos = NEVER;

  /// Whether the producer has asked to commit this transaction.
  boolean committing;

  boolean aborted;

  /// Counted only by pipelined producers.
  int requests;

  int needlessFailures;

  Write(Program.Client producer, String cluster, long beganNanos) {
    this.producer = producer;
    this.cluster = cluster;
    this.beganNanos = beganNanos;
  }

  boolean isAcknowledged() {
    return acknowledgedNanos != NEVER;
  }

  boolean isTransaction() {
    return producer.kind().isTransactional();
  }

  String topic() {
    return producer.topic();
  }

  @Override
  public String toString() {
    return "sent to "
        + cluster
        + " at "
        + Step.seconds(beganNanos)
        + " s"
        + (isAcknowledged() ? ", acknowledged at " + Step.seconds(acknowledgedNanos) + " s" : "");
  }
}
