package io.millrace.network.request.connection;

import io.millrace.directories.LogDirectories;
import io.millrace.directories.LogDirectoriesConfig;
import io.millrace.log.LogEnvironment;
import io.millrace.log.LogReports;
import io.millrace.log.config.LogConfig;
import io.millrace.metadata.broker.Lease;
import io.millrace.peer.Peers;
import io.millrace.replication.Partitions;
import io.millrace.replication.limits.ReplicationSettings;
import io.millrace.replication.report.ControllerReports;
import io.millrace.replication.state.TopicSettings;
import io.millrace.runtime.EventLoop;
import io.millrace.virtual.VirtualNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// Broker 1 with one empty log directory.
final class EmptyBroker {

  static final Uuid DIRECTORY_ID = new Uuid(3, 4);

  private EmptyBroker() {}

  static Partitions partitions(VirtualNode node) throws IOException {
    Path directory = Path.of("/data");
    node.disk().createDirectories(directory);
    node.disk()
        .replace(
            directory.resolve("meta.properties"),
            ("version=1\nnode.id=1\ndirectory.id=" + DIRECTORY_ID + "\n")
                .getBytes(StandardCharsets.UTF_8));
    EventLoop loop = node.loops().getFirst();
    return new Partitions(
        1,
        LogDirectories.open(node, new LogDirectoriesConfig(List.of(directory), 1), (_, _) -> {}),
        new LogEnvironment(node, LogReports.NONE),
        (_, _) -> new TopicSettings(LogConfig.DEFAULTS, 1),
        ReplicationSettings.DEFAULTS,
        new Peers(node, "PLAINTEXT"),
        () -> 1,
        new Lease(Long.MAX_VALUE),
        new ControllerReports(1, () -> 1, (_, _, _, _) -> {}, loop),
        loop,
        loop,
        _ -> {},
        List.of());
  }
}
