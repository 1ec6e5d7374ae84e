package io.millrace.benchmark.broker;

import io.millrace.toolkit.cluster.ClusterNode;
import io.millrace.toolkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// Apache Kafka as it ships: the flags of its start script, the settings of its
/// `config/server.properties`, one node that is broker and controller.
public final class KafkaBroker {
  public static final String NAME = "kafka";

  /// What `kafka-server-start.sh` and `kafka-run-class.sh` give the JVM.
  static final List<String> JVM_FLAGS =
      List.of(
          "-Xmx1G",
          "-Xms1G",
          "-server",
          "-XX:+UseG1GC",
          "-XX:MaxGCPauseMillis=20",
          "-XX:InitiatingHeapOccupancyPercent=35",
          "-XX:+ExplicitGCInvokesConcurrent",
          "-Djava.awt.headless=true");

  private KafkaBroker() {}

  /// Writes the configuration below `directory`, formats the log directory and says how to start.
  public static BrokerUnderTest prepare(
      KafkaLibrary library, Path directory, List<String> moreJvmFlags) throws IOException {
    return new Product(
            NAME,
            "Apache Kafka " + library.version(),
            Product.resource("kafka-server.properties"),
            false,
            (_, node, options) -> format(library, node, options, moreJvmFlags))
        .standalone(directory);
  }

  /// Returns the command that starts the node.
  private static List<String> format(
      KafkaLibrary library, ClusterNode node, List<String> options, List<String> moreJvmFlags)
      throws IOException {
    Path properties = Product.propertiesFile(node);
    Path logging = node.dir().resolve("log4j2.properties");
    Files.writeString(logging, Product.resource("kafka-log4j2.properties"));
    List<String> format =
        new ArrayList<>(
            List.of(
                Launcher.java(),
                "-cp",
                library.classPath(),
                "kafka.tools.StorageTool",
                "format",
                "-c",
                properties.toString()));
    format.addAll(options);
    if (node.formatOptions().isEmpty()) {
      format.addAll(List.of("--standalone", "--cluster-id", Uuid.randomUuid().toString()));
    }
    Command.run(format, node.dir());
    List<String> command = new ArrayList<>(List.of(Launcher.java()));
    command.addAll(JVM_FLAGS);
    command.addAll(moreJvmFlags);
    command.addAll(
        List.of(
            "-Dlog4j2.configurationFile=" + logging,
            "-cp",
            library.classPath(),
            "kafka.Kafka",
            properties.toString()));
    return command;
  }
}
