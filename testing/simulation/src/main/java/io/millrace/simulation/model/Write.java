package io.millrace.simulation.model;

import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// One transaction, or one batch outside of transactions.
public final class Write {
  static final long NEVER = Long.MAX_VALUE;

  /// A record of this write.
  ///
  /// @param value unique in the run
  /// @param input the value that this record is a copy of
  record Item(
      Write write, TopicPartition partition, String key, String value, @Nullable String input) {
    /// A delayed retry of a plain producer can follow its later records.
    boolean maySupersede(Item other) {
      return key.equals(other.key)
          && !equals(other)
          && partition.equals(other.partition)
          && (write.acknowledgedNanos > other.write.beganNanos
              || write.producer.kind() == ClientKind.PLAIN);
    }

    @Override
    public String toString() {
      return value + " of " + partition + " (" + write + ")";
    }
  }

  final Program.Client producer;
  final String cluster;
  final long beganNanos;
  final List<Item> items = new ArrayList<>();
  long storedNanos = NEVER;
  long acknowledgedNanos = NEVER;

  /// -1 if unknown, as in all transactions.
  long offset = -1;

  boolean aborted;

  Write(Program.Client producer, String cluster, long beganNanos) {
    this.producer = producer;
    this.cluster = cluster;
    this.beganNanos = beganNanos;
  }

  boolean isAcknowledged() {
    return acknowledgedNanos != NEVER;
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
        + (isAcknowledged() ? ", acknowledged at " + Step.seconds(acknowledgedNanos) + " s" : "")
        + (offset >= 0 ? ", offset " + offset : "");
  }
}
