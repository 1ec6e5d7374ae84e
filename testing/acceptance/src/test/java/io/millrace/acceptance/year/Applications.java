package io.millrace.acceptance.year;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Ledger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ShareConsumer;

/// The clients that run during an operation: two producers, a group's member, and a queue's worker.
/// The producers rest during each audit. Each start draws the codecs and the group protocol.
public final class Applications {
  static final String USER = "shop";

  /// Written in transactions.
  public static final String ORDERS = "orders";

  /// Compacted, and written in the same transactions, with tombstones.
  public static final String STOCK = "stock";

  static final String EVENTS = "events";

  /// The topic of the share group.
  static final String JOBS = "jobs";

  public static final List<String> TOPICS = List.of(ORDERS, STOCK, EVENTS, JOBS);
  public static final List<String> NOT_COMPACTED = List.of(ORDERS, EVENTS, JOBS);
  public static final String QUEUE = "senders";

  private final Ledger ledger;
  private final Supplier<Clients> cluster;
  private final Function<List<String>, String> pick;
  private final java.util.function.Consumer<String> log;
  private final List<Application> writers = new ArrayList<>();
  private final List<Application> readers = new ArrayList<>();

  /// @param cluster gives the clients for each start
  /// @param pick chooses a codec or a group protocol
  public Applications(
      Ledger ledger,
      Supplier<Clients> cluster,
      Function<List<String>, String> pick,
      java.util.function.Consumer<String> log) {
    this.ledger = ledger;
    this.cluster = cluster;
    this.pick = pick;
    this.log = log;
  }

  /// Connects them to the primary, or lets the resting ones continue.
  public void start() {
    if (!readers.isEmpty()) {
      writers.forEach(it -> it.hurry(0, false));
      return;
    }
    Clients clients = cluster.get();
    String protocol = pick.apply(List.of("classic", "consumer"));
    write("checkout", clients, List.of(ORDERS, STOCK), true);
    write("tracker", clients, List.of(EVENTS, JOBS), false);
    readers.add(
        new Application(
            log, "billing", () -> new Member(clients, protocol), ledger::onConsumerError));
    readers.add(new Application(log, "sender", () -> new Worker(clients), ledger::onConsumerError));
  }

  private void write(String name, Clients clients, List<String> topics, boolean transactional) {
    String codec = pick.apply(Writer.CODECS);
    writers.add(
        new Application(
            log, name, () -> new Writer(clients, ledger, topics, codec, transactional), _ -> {}));
  }

  /// Waits until each producer has begun and completed two rounds.
  void awaitWrites() {
    advance(writers, 3, false);
  }

  /// Waits until the consumers too have begun and completed a round.
  void awaitAll() {
    awaitWrites();
    advance(readers, 2, false);
  }

  /// Lets all of them work without pauses, and waits until each has completed some rounds. The
  /// producers pause again after [#start].
  public void saturate() {
    var all = Stream.concat(writers.stream(), readers.stream()).toList();
    all.forEach(it -> it.hurry(Integer.MAX_VALUE, false));
    all.forEach(it -> it.awaitRounds(3));
  }

  /// As [#awaitWrites], but then keeps the producers idle, and waits until the consumers have
  /// received all records.
  public void rest() {
    advance(writers, 3, true);
    for (String topic : NOT_COMPACTED) {
      Wait.until(
          "all records of " + topic + " are delivered",
          () -> ledger.undelivered(topic).stream().findFirst(),
          Optional::isEmpty);
    }
  }

  /// The number of errors after which the running producers were created again.
  int producerFailures() {
    return writers.stream().mapToInt(Application::failures).sum();
  }

  private static void advance(List<Application> some, int rounds, boolean thenRest) {
    some.forEach(it -> it.hurry(rounds, thenRest));
    some.forEach(Application::awaitRounds);
  }

  /// Stops them after their current round.
  void finish() {
    finish(writers);
    finish(readers);
  }

  private static void finish(List<Application> some) {
    some.forEach(Application::finish);
    some.forEach(Application::join);
    some.clear();
  }

  /// Stops them without waiting for the cluster.
  public void abort() {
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
    public boolean round() {
      var records = consumer.poll(Duration.ofMillis(500));
      records.forEach(it -> ledger.deliver(it.topic(), Ledger.Entry.of(it)));
      if (!records.isEmpty()) {
        consumer.commitSync(records.nextOffsets());
        records.forEach(it -> ledger.consume(it.topic(), Ledger.Entry.of(it)));
      }
      return !records.isEmpty();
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
    public boolean round() {
      var jobs = consumer.poll(Duration.ofMillis(500));
      for (var job : jobs) {
        ledger.deliver(JOBS, Ledger.Entry.of(job));
        consumer.acknowledge(job, AcknowledgeType.ACCEPT);
      }
      consumer
          .commitSync()
          .forEach((partition, error) -> {
            if (error.isEmpty()) {
              jobs.records(partition.topicPartition())
                  .forEach(it -> ledger.consume(JOBS, Ledger.Entry.of(it)));
            }
          });
      return !jobs.isEmpty();
    }

    @Override
    public void close() {
      consumer.close(Duration.ofSeconds(5));
    }
  }
}
