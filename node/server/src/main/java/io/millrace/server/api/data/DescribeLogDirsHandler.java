package io.millrace.server.api.data;

import io.millrace.log.hosted.LogDirectory;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.replication.Partitions;
import io.millrace.replication.move.DirectoryMoves;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.Disk;
import io.millrace.security.Authorization;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.config.ServerLogConfigs;
import org.jspecify.annotations.Nullable;

/// DescribeLogDirs, versions 1 to 5: the log directories of this broker, their volumes and what
/// lies in them. Asks the file system, so it works on a worker.
///
/// @param cordoned `cordoned.log.dirs` as the controller knows it
public record DescribeLogDirsHandler(
    Partitions partitions, Authorization authorization, Supplier<List<String>> cordoned, Disk disk)
    implements ApiHandler<DescribeLogDirsRequestData> {

  @Override
  public void handle(Request request, DescribeLogDirsRequestData body, Responder out) {
    authorization.requireOnCluster(request.caller(), AclOperation.DESCRIBE);
    out.respond(answer(body));
  }

  /// All directories and replicas. Blocks.
  public DescribeLogDirsResponseData describeAll() {
    return answer(new DescribeLogDirsRequestData().setTopics(null));
  }

  private DescribeLogDirsResponseData answer(DescribeLogDirsRequestData body) {
    List<Partition> hosted = partitions.table().partitions();
    @Nullable Set<TopicPartition> asked = asked(body);
    DescribeLogDirsResponseData response = new DescribeLogDirsResponseData();
    for (LogDirectory directory : partitions.directories().directories()) {
      response.results().add(describe(directory, hosted, asked));
    }
    return response;
  }

  private DescribeLogDirsResult describe(
      LogDirectory directory, List<Partition> hosted, @Nullable Set<TopicPartition> asked) {
    DescribeLogDirsResult result =
        new DescribeLogDirsResult().setLogDir(directory.path().toAbsolutePath().toString());
    if (!directory.isOnline()) {
      return result.setErrorCode(Errors.KAFKA_STORAGE_ERROR.code());
    }
    DescribeLogDirsResult volume = volume(directory);
    if (volume.errorCode() != Errors.NONE.code()) {
      return result.setErrorCode(volume.errorCode());
    }
    result.setTotalBytes(volume.totalBytes()).setUsableBytes(volume.usableBytes());
    Map<String, DescribeLogDirsTopic> byTopic = new LinkedHashMap<>();
    for (Partition partition : hosted) {
      if (partition.hosted().directory() == directory
          && (asked == null || asked.contains(partition.topicPartition()))) {
        byTopic
            .computeIfAbsent(
                partition.id().topic(), name -> new DescribeLogDirsTopic().setName(name))
            .partitions()
            .add(describe(partition));
      }
    }
    for (DirectoryMoves.Arriving arriving : partitions.moves().arriving(directory)) {
      if (asked == null || asked.contains(arriving.partition())) {
        byTopic
            .computeIfAbsent(
                arriving.partition().topic(), name -> new DescribeLogDirsTopic().setName(name))
            .partitions()
            .add(
                new DescribeLogDirsPartition()
                    .setPartitionIndex(arriving.partition().partition())
                    .setPartitionSize(arriving.size())
                    .setOffsetLag(arriving.lag())
                    .setIsFutureKey(true));
      }
    }
    return result.setTopics(List.copyOf(byTopic.values())).setIsCordoned(isCordoned(directory));
  }

  /// The sizes are unknown (-1) while the disk hangs.
  private DescribeLogDirsResult volume(LogDirectory directory) {
    var measured = new DescribeLogDirsResult();
    Runnable measure =
        () -> {
          try {
            measured.setTotalBytes(disk.totalBytes(directory.path()));
            measured.setUsableBytes(disk.usableBytes(directory.path()));
          } catch (IOException e) {
            measured.setErrorCode(Errors.KAFKA_STORAGE_ERROR.code());
          }
        };
    return directory.runUnlessHanging(partitions.directories().workers(directory), measure)
        ? measured
        : new DescribeLogDirsResult();
  }

  private boolean isCordoned(LogDirectory directory) {
    List<String> names = cordoned.get();
    return names.contains(ServerLogConfigs.CORDONED_LOG_DIRS_ALL)
        || names.contains(directory.path().toString());
  }

  /// Null for all.
  private static @Nullable Set<TopicPartition> asked(DescribeLogDirsRequestData body) {
    if (body.topics() == null) {
      return null;
    }
    Set<TopicPartition> asked = new HashSet<>();
    for (DescribableLogDirTopic topic : body.topics()) {
      topic.partitions().forEach(index -> asked.add(new TopicPartition(topic.topic(), index)));
    }
    return asked;
  }

  private static DescribeLogDirsPartition describe(Partition partition) {
    DescribeLogDirsPartition answer =
        new DescribeLogDirsPartition()
            .setPartitionIndex(partition.id().partition())
            .setOffsetLag(0)
            .setIsFutureKey(false);
    return answer.setPartitionSize(partition.status().bytes());
  }
}
