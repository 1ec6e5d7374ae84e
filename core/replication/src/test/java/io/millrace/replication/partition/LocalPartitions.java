package io.millrace.replication.partition;

import io.millrace.directories.LogDirectories;
import io.millrace.directories.LogDirectoriesConfig;
import io.millrace.log.LogEnvironment;
import io.millrace.log.LogReports;
import io.millrace.log.hosted.HostedLog;
import io.millrace.runtime.real.RealWorld;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/// Partitions on the real disk, in a log directory of their own, on a broker that never lags, fails
/// or flushes.
public final class LocalPartitions {

  private final RealWorld world;
  private final LogDirectories directories;

  public LocalPartitions(RealWorld world, Path directory) throws IOException {
    this.world = world;
    String identity = "version=1\nnode.id=1\ndirectory.id=" + new Uuid(3, 4) + "\n";
    world
        .disk()
        .replace(directory.resolve("meta.properties"), identity.getBytes(StandardCharsets.UTF_8));
    directories =
        LogDirectories.open(world, new LogDirectoriesConfig(List.of(directory), 1), (_, _) -> {});
  }

  public Partition make(TopicIdPartition id, int brokerId) throws IOException {
    HostedLog hosted =
        directories.create(
            new LogEnvironment(world, LogReports.NONE),
            id.topicPartition(),
            id.topicId(),
            directories.directories().getFirst(),
            Assigned.CACHING);
    Partition made = new Partition(id, brokerId, hosted, 0, new QuietHost(world.clock()));
    directories.attach(id.topicPartition(), made);
    return made;
  }
}
