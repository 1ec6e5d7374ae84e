package io.millrace.benchmark.load;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Builds Kafka's Java clients for records of bytes.
public record JavaClient(Map<String, Object> settings) {
  public static JavaClient of(InetSocketAddress address) {
    return new JavaClient(Map.of("enable.metrics.push", false))
        .with("bootstrap.servers", address.getHostString() + ":" + address.getPort());
  }

  /// Retries and reconnects after 20 ms, rising to `maxMs`.
  public JavaClient withBackoff(int maxMs) {
    return with("retry.backoff.ms", 20)
        .with("retry.backoff.max.ms", maxMs)
        .with("reconnect.backoff.ms", 20)
        .with("reconnect.backoff.max.ms", maxMs);
  }

  public JavaClient withBatches(int bytes, int lingerMs) {
    return with("batch.size", bytes).with("linger.ms", lingerMs);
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
