package io.millrace.cli.node;

import java.io.IOException;
import java.net.Socket;
import java.util.List;

/// Trains the AOT cache for the death of another broker. [AotTrainCluster] only stops nodes
/// cleanly.
///
/// The first class that the cache lacks makes the JVM open the jars before it. That holds an event
/// loop for some 40 ms, while clients wait. `-Xlog:class+load` names such classes.
final class AotTrainFailover {

  /// Classes that a failover needs, and that a clean stop loads by chance or never.
  private static final List<String> CLASSES =
      List.of(
          "io.millrace.log.LogTruncation",
          "io.millrace.log.directory.LogDirectories",
          "io.millrace.log.segment.IndexBlock",
          "io.millrace.replication.follower.CutPoint",
          "io.millrace.server.api.controller.EnvelopeRoute",
          "io.millrace.server.api.controller.Envelopes",
          "org.apache.kafka.common.ElectionType",
          "org.apache.kafka.common.message.DefaultPrincipalData",
          "org.apache.kafka.common.message.DescribeQuorumResponseData",
          "org.apache.kafka.common.message.OffsetForLeaderEpochRequestData",
          "org.apache.kafka.common.message.OffsetForLeaderEpochResponseData",
          "org.apache.kafka.common.metadata.ClearElrRecord",
          "org.apache.kafka.common.requests.RequestUtils");

  /// ApiVersions of version 0 without a client id, with its size.
  private static final byte[] API_VERSIONS = {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, -1, -1};

  private static final int PATIENCE_MS = 30_000;

  private AotTrainFailover() {}

  /// Loads the listed classes, each with its nested ones.
  static void loadClasses() throws ClassNotFoundException {
    for (String name : CLASSES) {
      var _ = Class.forName(name, false, AotTrainFailover.class.getClassLoader()).getNestMembers();
    }
  }

  /// Ends a connection to the node by a reset, as the kernel does for a killed process.
  static void resetConnection(int port) throws IOException {
    try (Socket socket = new Socket("127.0.0.1", port)) {
      socket.setSoTimeout(PATIENCE_MS);
      socket.setSoLinger(true, 0);
      socket.getOutputStream().write(API_VERSIONS);
      // The response shows that the node reads this connection.
      if (socket.getInputStream().read() < 0) {
        throw new IOException("the node closed the training's connection without a response");
      }
    }
  }
}
