package io.millrace.benchmark.broker;

import io.millrace.benchmark.floor.Floor;
import io.millrace.benchmark.floor.cluster.FloorNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The [Floor], in a process of its own as the brokers are.
public final class FloorBroker {
  public static final String NAME = "floor";

  private FloorBroker() {}

  public static BrokerUnderTest prepare(Path directory) throws IOException {
    NodePlan node = NodePlan.single(directory);
    List<String> command =
        List.of(
            Java.executable(),
            "-Xmx64m",
            "-XX:+UseSerialGC",
            "-cp",
            System.getProperty("java.class.path"),
            Floor.class.getName(),
            Integer.toString(node.port()),
            node.logs().toString());
    return new BrokerUnderTest(
        NAME,
        "a trivial program that moves the same bytes",
        new Launch(command, directory, Map.of(), node.output(), node.address(), node.logs(), 0),
        FloorBroker::cluster);
  }

  private static List<Launch> cluster(Path directory, int nodes, ClusterSettings settings)
      throws IOException {
    List<NodePlan> plans = NodePlan.of(directory, nodes);
    String ports =
        "client.ports=%s\npeer.ports=%s\n"
            .formatted(ports(plans, NodePlan::port), ports(plans, NodePlan::nodesPort));
    List<Launch> launches = new ArrayList<>();
    for (NodePlan node : plans) {
      Path properties =
          node.writeProperties("floor.properties", "", nodes, ports + settings.properties());
      List<String> command =
          List.of(
              Java.executable(),
              "-Xmx512m",
              "-Xmn32m",
              "-XX:+UseSerialGC",
              "--enable-native-access=ALL-UNNAMED",
              "--sun-misc-unsafe-memory-access=allow",
              "-Dio.netty.leakDetection.level=disabled",
              "-Dio.netty.allocator.type=pooled",
              "-cp",
              System.getProperty("java.class.path"),
              FloorNode.class.getName(),
              properties.toString());
      launches.add(
          new Launch(
              command, node.directory(), Map.of(), node.output(), node.address(), node.logs(), 0));
    }
    return launches;
  }

  private static String ports(List<NodePlan> plans, Function<NodePlan, Integer> port) {
    return plans.stream().map(port).map(String::valueOf).collect(Collectors.joining(","));
  }
}
