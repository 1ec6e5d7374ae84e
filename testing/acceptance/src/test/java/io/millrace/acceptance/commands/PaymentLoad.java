package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// One transactional producer and one `read_committed` consumer, neither of which is ever
/// recreated. Each transaction writes its number to every partition; every fourth is aborted.
final class PaymentLoad implements AutoCloseable {
  static final String TOPIC = "payments";
  static final int PARTITIONS = 3;

  private final KafkaProducer<String, String> producer;
  private final KafkaConsumer<String, String> consumer;
  private final List<String> committed = new CopyOnWriteArrayList<>();
  private final List<ConsumerRecord<String, String>> consumed = new ArrayList<>();
  private final CompletableFuture<Void> producing;
  private volatile boolean stopping;

  PaymentLoad(String bootstrap, String consumerRack) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            bootstrap,
            "request.timeout.ms",
            2_000,
            "metadata.max.age.ms",
            2_000,
            "socket.connection.setup.timeout.ms",
            2_000,
            "transactional.id",
            TOPIC,
            "isolation.level",
            "read_committed",
            "auto.offset.reset",
            "earliest",
            "client.rack",
            consumerRack);
    producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    consumer.assign(
        IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(TOPIC, i)).toList());
    producing = CompletableFuture.runAsync(this::produce, Thread.ofPlatform().daemon()::start);
  }

  private void produce() {
    producer.initTransactions();
    for (int number = 1; !stopping; number++) {
      String value = Integer.toString(number);
      producer.beginTransaction();
      for (int partition = 0; partition < PARTITIONS; partition++) {
        var _ = producer.send(new ProducerRecord<>(TOPIC, partition, "payment", value));
      }
      producer.flush();
      if (number % 4 == 0) {
        producer.abortTransaction();
      } else {
        producer.commitTransaction();
        committed.add(value);
      }
    }
  }

  /// Waits until a transaction that begins after this call has been consumed.
  void awaitProgress(String when) {
    int expected = (committed.size() + 2) * PARTITIONS;
    Await.untilTrue(
        "transactions commit " + when,
        () -> {
          poll();
          return producing.isDone() || committed.size() * PARTITIONS >= expected;
        });
    Await.untilTrue(
        "transactions are consumed " + when, () -> producing.isDone() || poll() >= expected);
    assertThat(producing).as("the producer " + when).isNotDone();
  }

  /// The brokers to which leaders have redirected the consumer.
  List<Object> readReplicas() {
    poll();
    return consumer.metrics().values().stream()
        .filter(it -> it.metricName().name().equals("preferred-read-replica"))
        .map(it -> it.metricValue())
        .toList();
  }

  /// Checks the records that were consumed during the faults, and then the log as it is now.
  void stopAndVerify() {
    stopping = true;
    producing.join();
    verifyConsumed();
    consumed.clear();
    consumer.seekToBeginning(consumer.assignment());
    verifyConsumed();
  }

  private void verifyConsumed() {
    Await.until(
        "all transactions are consumed",
        this::poll,
        count -> count >= committed.size() * PARTITIONS);
    for (TopicPartition partition : consumer.assignment()) {
      assertThat(consumed)
          .filteredOn(it -> it.partition() == partition.partition())
          .extracting(ConsumerRecord::value)
          .containsExactlyElementsOf(committed);
    }
  }

  private int poll() {
    consumer.poll(Duration.ofMillis(100)).forEach(consumed::add);
    return consumed.size();
  }

  @Override
  public void close() {
    stopping = true;
    producer.close(Duration.ZERO);
    consumer.close();
  }
}
