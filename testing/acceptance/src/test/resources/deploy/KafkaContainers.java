import org.testcontainers.kafka.ConfluentKafkaContainer;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

void main(String[] arguments) throws Exception {
  var image = DockerImageName.parse(arguments[0]);
  try (var kafka = new KafkaContainer(image.asCompatibleSubstituteFor("apache/kafka"))) {
    kafka.start();
    produceAndConsume(kafka.getBootstrapServers(), "apache");
  }
  try (var kafka =
      new ConfluentKafkaContainer(image.asCompatibleSubstituteFor("confluentinc/cp-kafka"))) {
    kafka.start();
    produceAndConsume(kafka.getBootstrapServers(), "confluent");
  }
}

void produceAndConsume(String servers, String value) throws Exception {
  String script = "echo $1 | kcat -m 30 -b $0 -t orders -P && kcat -m 30 -b $0 -t orders -C -c 1";
  new ProcessBuilder("sh", "-c", script, servers, value).inheritIO().start().waitFor();
}
