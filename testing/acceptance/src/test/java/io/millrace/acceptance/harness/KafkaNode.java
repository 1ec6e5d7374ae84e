package io.millrace.acceptance.harness;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/// Apache Kafka of the pinned version, one combined node, formatted by its own tool. For
/// developers: what a test demands of Millrace is first shown to be what Kafka does.
final class KafkaNode implements Node {

  private final NodeProcess node;

  KafkaNode(Path directory) {
    node = NodeInPlace.singleNode(directory);
    node.with("controller.quorum.bootstrap.servers", node.address("CONTROLLER"));
  }

  @Override
  public void start(Map<String, String> settings) {
    settings.forEach(node::with);
    String file = node.writeProperties().toString();
    if (!Files.exists(node.directory().resolve("data/meta.properties"))) {
      String clusterId = Uuid.randomUuid().toString();
      KafkaTool.STORAGE.run("format", "--standalone", "-t", clusterId, "-c", file).expectSuccess();
    }
    node.start(Program.ofJava(List.of("-Xmx512m"), Suite.classPath(), "kafka.Kafka", file));
    node.awaitBrokers(1, Await.PATIENCE);
  }

  @Override
  public void stop() {
    node.stop();
  }

  @Override
  public void kill() {
    node.close();
  }

  @Override
  public boolean isAlive() {
    return node.isAlive();
  }

  @Override
  public String bootstrap() {
    return node.address("PLAINTEXT");
  }
}
