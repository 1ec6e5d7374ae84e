package io.millrace.simulation.cluster;

import io.millrace.replication.partition.Partition;
import io.millrace.server.NodeAssembly;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// The logs and epochs of every node at one moment, for the story of a failed run.
public final class ClusterState {

  private static final Path ROOT = Path.of("/");

  private ClusterState() {}

  /// @param only what is told, null for all partitions
  public static List<String> describe(List<SimulatedNode> nodes, @Nullable TopicPartition only) {
    List<String> lines = new ArrayList<>();
    MetadataImage newest = ReplicaStates.newest(nodes);
    if (newest != null) {
      new TreeMap<>(newest.topics().topicsByName())
          .forEach((name, topic) ->
              new TreeMap<>(topic.partitions())
                  .forEach((index, partition) -> {
                    TopicPartition id = new TopicPartition(name, index);
                    if (only == null || only.equals(id)) {
                      lines.add(
                          String.format(
                              "metadata at %d: %s, epoch %d: %s",
                              newest.offset(),
                              id,
                              partition.leaderEpoch,
                              ReplicaStates.describe(partition)));
                    }
                  }));
    }
    for (SimulatedNode node : nodes) {
      lines.add(node.toString());
      NodeAssembly assembly = node.assembly();
      if (assembly != null) {
        for (Partition partition : assembly.hosted().partitions()) {
          if (only != null && !only.equals(partition.topicPartition())) {
            continue;
          }
          lines.add(
              String.format(
                  "  %s %s epoch %d, log %d to %d, high watermark %d",
                  partition.topicPartition(),
                  partition.isLeader() ? "leads" : "follows",
                  partition.leaderEpoch(),
                  partition.logStartOffset(),
                  partition.logEndOffset(),
                  partition.highWatermark()));
        }
      }
      for (Path file : node.machine().disk().filesBelow(ROOT)) {
        if (isLog(file, only)) {
          lines.add("  " + file + ":" + epochs(node.machine().disk().peek(file)));
        }
      }
    }
    return lines;
  }

  private static boolean isLog(Path file, @Nullable TopicPartition only) {
    String name = file.toString();
    return name.endsWith(".log")
        && !name.contains("-delete/")
        && (only == null ? !name.contains("__") : name.contains("/" + only + "/"));
  }

  /// Where each leader epoch begins in a file, and the end.
  private static String epochs(byte[] content) {
    StringBuilder text = new StringBuilder();
    int epoch = Integer.MIN_VALUE;
    long end = 0;
    String behind = "";
    try {
      for (RecordBatch batch : MemoryRecords.readableRecords(ByteBuffer.wrap(content)).batches()) {
        if (batch.partitionLeaderEpoch() != epoch) {
          epoch = batch.partitionLeaderEpoch();
          text.append(" epoch ").append(epoch).append(" from ").append(batch.baseOffset());
        }
        end = batch.nextOffset();
      }
    } catch (CorruptRecordException e) {
      behind = ", then bytes that are no batch: " + e.getMessage();
    }
    return text.append(" to ").append(end).append(behind).toString();
  }
}
