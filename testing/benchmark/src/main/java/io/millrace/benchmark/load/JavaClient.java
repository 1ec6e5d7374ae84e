package io.millrace.benchmark.load;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Builds Kafka's Java clients for records of bytes. It changes no default by itself.
public record JavaClient(Map<String, Object> settings) {
  public static JavaClient of(String bootstrap) {
    return new JavaClient(Map.of("bootstrap.servers", bootstrap));
  }

  public JavaClient with(String name, Object value) {
    Map<String, Object> changed = new HashMap<>(settings);
    changed.put(name, value);
    return new JavaClient(changed);
  }

  public KafkaProducer<byte[], byte[]> producer() {
    return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  public KafkaConsumer<byte[], byte[]> consumer() {
    return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }
}
