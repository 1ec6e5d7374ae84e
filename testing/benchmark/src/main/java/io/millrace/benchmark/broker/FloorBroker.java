package io.millrace.benchmark.broker;

import io.millrace.benchmark.floor.FloorNode;
import io.millrace.toolkit.cluster.ClusterNode;
import io.millrace.toolkit.cluster.ClusterState;
import io.millrace.toolkit.cluster.Ports;
import io.millrace.toolkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The floor, in a process of its own as the brokers are.
public final class FloorBroker {
  public static final String NAME = "floor";

  private FloorBroker() {}

  public static BrokerUnderTest prepare(Path directory) throws IOException {
    return prepare(directory, "");
  }

  /// @param settings lines of `server.properties`
  public static BrokerUnderTest prepare(Path directory, String settings) throws IOException {
    return new Product(
            NAME,
            "a trivial program that moves the same bytes",
            settings,
            false,
            (cluster, node, _) -> command(cluster, node))
        .standalone(directory);
  }

  private static List<String> command(ClusterState cluster, ClusterNode node) {
    return List.of(
        Launcher.java(),
        "-Xmx512m",
        "-Xmn256m",
        "-XX:+UseSerialGC",
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow",
        "-Dio.netty.leakDetection.level=disabled",
        "-Dio.netty.allocator.type=pooled",
        "-cp",
        System.getProperty("java.class.path"),
        FloorNode.class.getName(),
        Product.propertiesFile(node).toString(),
        ports(cluster, Ports::client),
        ports(cluster, Ports::controller));
  }

  private static String ports(ClusterState cluster, Function<Ports, Integer> port) {
    return cluster.nodes().stream()
        .map(node -> port.apply(node.ports()).toString())
        .collect(Collectors.joining(","));
  }
}
