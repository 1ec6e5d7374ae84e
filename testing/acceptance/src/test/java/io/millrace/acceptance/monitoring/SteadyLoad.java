package io.millrace.acceptance.monitoring;

import static io.millrace.acceptance.harness.Clients.get;

import io.millrace.acceptance.harness.Clients;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/// Clients that write and read until they are stopped: records, transactions, and a group that
/// cannot keep up. Quotas set the pace.
final class SteadyLoad implements AutoCloseable {

  private static final String CLIENT = "measured";
  private static final String VALUE = "x".repeat(500);

  private final Clients clients;
  private final String topic;
  private final List<Thread> threads;
  private final AtomicReference<@Nullable Throwable> fault = new AtomicReference<>();
  private volatile boolean stopping;

  SteadyLoad(Clients clients, String topic) {
    this.clients = clients;
    this.topic = topic;
    clients.create(new NewTopic(topic, 6, (short) 3));
    ClientQuotaEntity client = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, CLIENT));
    get(
        clients
            .admin()
            .alterClientQuotas(
                List.of(
                    new ClientQuotaAlteration(
                        client,
                        List.of(
                            new Op("producer_byte_rate", 200_000.0),
                            new Op("consumer_byte_rate", 50_000.0),
                            new Op("request_percentage", 100.0)))))
            .all());
    threads = List.of(begin("writes", this::write), begin("reads", this::read));
  }

  private Thread begin(String what, Runnable work) {
    return Thread.ofPlatform()
        .name(what)
        .start(() -> {
          try {
            work.run();
          } catch (RuntimeException | Error e) {
            fault.compareAndSet(null, e);
          }
        });
  }

  private void write() {
    try (Producer<String, String> plain =
            clients.producer("client.id", CLIENT, "buffer.memory", 200_000L, "acks", "all");
        Producer<String, String> transactional =
            clients.producer("client.id", CLIENT, "transactional.id", topic)) {
      transactional.initTransactions();
      while (!stopping) {
        for (int i = 0; i < 100; i++) {
          plain.send(new ProducerRecord<>(topic, "key-" + i, VALUE));
        }
        plain.flush();
        transactional.beginTransaction();
        transactional.send(new ProducerRecord<>(topic, "sum", VALUE));
        transactional.commitTransaction();
      }
    }
  }

  private void read() {
    try (Consumer<String, String> consumer =
        clients.consumer(
            "client.id", CLIENT, "group.id", topic, "max.partition.fetch.bytes", 20_000)) {
      consumer.subscribe(List.of(topic));
      while (!stopping) {
        if (!consumer.poll(Duration.ofMillis(100)).isEmpty()) {
          consumer.commitSync();
        }
      }
    }
  }

  @Override
  public void close() {
    stopping = true;
    for (Thread thread : threads) {
      try {
        thread.join(Duration.ofSeconds(60));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    Throwable failure = fault.get();
    if (failure != null) {
      throw new AssertionError("the load has failed", failure);
    }
  }
}
