package io.millrace.acceptance.year;

import io.millrace.acceptance.harness.Clients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ShareConsumer;

/// The clients that run during an operation: two producers, a group's member, and a queue's worker.
/// They stop for each audit, and start again with another codec and group protocol.
final class Applications {
  static final String USER = "shop";

  /// Written in transactions.
  static final String ORDERS = "orders";

  /// Compacted, and written in the same transactions, with tombstones.
  static final String STOCK = "stock";

  static final String EVENTS = "events";

  /// The topic of the share group.
  static final String JOBS = "jobs";

  static final List<String> TOPICS = List.of(ORDERS, STOCK, EVENTS, JOBS);
  static final String QUEUE = "senders";

  private final Site site;
  private final List<Application> writers = new ArrayList<>();
  private final List<Application> readers = new ArrayList<>();

  Applications(Site site) {
    this.site = site;
  }

  /// Connects them to the primary, unless they are running.
  void start() {
    if (!readers.isEmpty()) {
      return;
    }
    Clients clients = site.applicationClients();
    String protocol = site.pick(List.of("classic", "consumer"));
    write("checkout", clients, List.of(ORDERS, STOCK), true);
    write("tracker", clients, List.of(EVENTS, JOBS), false);
    readers.add(new Application(site, "billing", () -> new Member(clients, protocol)));
    readers.add(new Application(site, "sender", () -> new Worker(clients)));
  }

  private void write(String name, Clients clients, List<String> topics, boolean transactional) {
    String codec = site.pick(Writer.CODECS);
    writers.add(
        new Application(
            site, name, () -> new Writer(clients, site.ledger, topics, codec, transactional)));
  }

  /// Waits until each producer has begun and completed two rounds.
  void awaitWrites() {
    List<Long> before = writers.stream().map(Application::rounds).toList();
    Wait.until(
        "the producers continue",
        () ->
            IntStream.range(0, before.size())
                .allMatch(it -> writers.get(it).rounds() >= before.get(it) + 3));
  }

  /// Stops the producers, and the consumers once they have received all records.
  void finish() {
    finish(writers);
    for (String topic : List.of(ORDERS, EVENTS, JOBS)) {
      Wait.until(
          "all records of " + topic + " are delivered",
          () -> site.ledger.undelivered(topic).stream().findFirst(),
          Optional::isEmpty);
    }
    finish(readers);
  }

  private static void finish(List<Application> some) {
    some.forEach(Application::finish);
    some.forEach(Application::join);
    some.clear();
  }

  /// Stops them without waiting for the cluster.
  void abort() {
    writers.forEach(Application::abort);
    readers.forEach(Application::abort);
    finish(writers);
    finish(readers);
  }

  private final class Member implements Application.Client {
    private final Consumer<String, String> consumer;

    Member(Clients clients, String protocol) {
      List<Object> settings = new ArrayList<>(List.of("group.id", "billing"));
      settings.addAll(List.of("group.protocol", protocol, "isolation.level", "read_committed"));
      if (protocol.equals("classic")) {
        settings.addAll(List.of("session.timeout.ms", 10_000));
      }
      consumer = clients.consumer(settings.toArray());
      consumer.subscribe(List.of(ORDERS, STOCK, EVENTS));
    }

    @Override
    public void round() {
      var records = consumer.poll(Duration.ofMillis(500));
      records.forEach(it -> site.ledger.deliver(Ledger.Entry.of(it)));
      if (!records.isEmpty()) {
        consumer.commitSync();
      }
    }

    @Override
    public void close() {
      consumer.close(CloseOptions.timeout(Duration.ofSeconds(5)));
    }
  }

  private final class Worker implements Application.Client {
    private final ShareConsumer<String, String> consumer;

    Worker(Clients clients) {
      consumer = clients.shareConsumer(QUEUE, "fetch.max.wait.ms", 500);
      consumer.subscribe(List.of(JOBS));
    }

    @Override
    public void round() {
      var jobs = consumer.poll(Duration.ofMillis(500));
      for (var job : jobs) {
        site.ledger.deliver(Ledger.Entry.of(job));
        consumer.acknowledge(job, AcknowledgeType.ACCEPT);
      }
      consumer
          .commitSync()
          .forEach((partition, error) -> {
            if (error.isEmpty()) {
              jobs.records(partition.topicPartition())
                  .forEach(it -> site.ledger.acceptJob(Ledger.Entry.of(it)));
            }
          });
    }

    @Override
    public void close() {
      consumer.close(Duration.ofSeconds(5));
    }
  }
}
