package io.millrace.benchmark.broker;

import io.millrace.benchmark.floor.Floor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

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
        (_, _, _) -> {
          throw new IOException("the floor is no cluster");
        });
  }
}
