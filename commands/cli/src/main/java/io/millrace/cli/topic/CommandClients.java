package io.millrace.cli.topic;

import io.millrace.admin.client.ClusterClients;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Clients with what the options of a command say.
record CommandClients(Admin admin, Map<String, Object> connection) implements ClusterClients {

  private Map<String, Object> with(Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(connection);
    // That of the admin client is shorter than a producer's delivery takes.
    settings.remove("request.timeout.ms");
    settings.putAll(more);
    return settings;
  }

  @Override
  public Consumer<byte[], byte[]> consumer(Map<String, Object> more) {
    return new KafkaConsumer<>(
        with(more), new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  @Override
  public Producer<byte[], byte[]> producer(Map<String, Object> more) {
    return new KafkaProducer<>(with(more), new ByteArraySerializer(), new ByteArraySerializer());
  }
}
