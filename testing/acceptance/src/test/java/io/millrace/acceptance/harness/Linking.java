package io.millrace.acceptance.harness;

/// Single-node Millrace clusters for tests of links.
public final class Linking {
  private Linking() {}

  public static NodeProcess node() {
    return NodeProcess.single(1).with("link.sync.interval.ms", 200);
  }

  /// Starts both, each with the other as its remote `peer`.
  public static void startPair(NodeProcess one, NodeProcess other) {
    one.withRemote("peer", other.bootstrap()).start();
    other.withRemote("peer", one.bootstrap()).serve();
    one.awaitBrokers(1);
  }

  /// Applies `millrace link CHANGE`, and returns its output.
  public static String execute(Endpoint cluster, String change) {
    return cluster.succeed("link " + change + " --execute");
  }

  /// Mirrors a topic of `peer` through a link that has the topic's name.
  public static void mirror(Endpoint cluster, String topic) {
    execute(cluster, "create " + topic + " --remote peer --topics " + topic);
  }
}
