package io.millrace.replication;

import io.millrace.directories.LogDirectories;
import io.millrace.directories.LogDirectoriesConfig;
import io.millrace.log.LogEnvironment;
import io.millrace.log.LogReports;
import io.millrace.log.config.LogConfig;
import io.millrace.metadata.broker.Lease;
import io.millrace.metadata.image.TestImages;
import io.millrace.peer.Peers;
import io.millrace.replication.limits.ReplicationSettings;
import io.millrace.replication.report.ControllerReports;
import io.millrace.replication.state.TopicSettings;
import io.millrace.runtime.EventLoop;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord.BrokerEndpoint;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.image.MetadataImage;

/// The partitions of one broker, which learns of the cluster what a test tells it.
final class InformedBroker {

  static final int ID = 1;
  static final int PORT = 9092;
  static final Uuid DIRECTORY_ID = new Uuid(3, 4);

  private static final Path DIRECTORY = Path.of("/data");

  final Partitions partitions;
  private final VirtualWorld world;
  private final EventLoop loop;
  private MetadataImage image = MetadataImage.EMPTY;

  /// @param listener the one of brokers
  InformedBroker(VirtualWorld world, VirtualNode node, String listener) throws IOException {
    this.world = world;
    this.loop = node.loops().getFirst();
    node.disk().createDirectories(DIRECTORY);
    String identity = "version=1\nnode.id=" + ID + "\ndirectory.id=" + DIRECTORY_ID + "\n";
    node.disk()
        .replace(DIRECTORY.resolve("meta.properties"), identity.getBytes(StandardCharsets.UTF_8));
    partitions =
        new Partitions(
            ID,
            LogDirectories.open(
                node, new LogDirectoriesConfig(List.of(DIRECTORY), ID), (_, _) -> {}),
            new LogEnvironment(node, LogReports.NONE),
            (_, _) -> new TopicSettings(LogConfig.DEFAULTS, 1),
            ReplicationSettings.DEFAULTS,
            new Peers(node, listener),
            () -> 1,
            new Lease(Long.MAX_VALUE),
            new ControllerReports(ID, () -> 1, (_, _, _, _) -> {}, loop),
            loop,
            loop,
            _ -> {},
            List.of());
  }

  /// A broker's registration, with its listeners from [#PORT] on.
  static RegisterBrokerRecord registration(int id, String host, String... listeners) {
    var endPoints = new RegisterBrokerRecord.BrokerEndpointCollection();
    for (int i = 0; i < listeners.length; i++) {
      endPoints.add(
          new BrokerEndpoint()
              .setName(listeners[i])
              .setHost(host)
              .setPort(PORT + i)
              .setSecurityProtocol(SecurityProtocol.PLAINTEXT.id));
    }
    return new RegisterBrokerRecord()
        .setBrokerId(id)
        .setIncarnationId(new Uuid(9, id))
        .setEndPoints(endPoints);
  }

  void learn(ApiMessage... records) {
    image =
        TestImages.publish(
            image,
            (delta, next, manifest) ->
                loop.execute(() -> partitions.onImage(delta, next, manifest)),
            records);
    world.runFor(100_000_000L);
  }
}
