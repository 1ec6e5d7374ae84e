package io.millrace.acceptance.programs;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/// Measures the console of a running cluster with 10,000 topics and 1,000 groups. A build only
/// fills a node with it; the console's `README.md` has the commands.
///
/// | arguments | does |
/// |---|---|
/// | `fill BOOTSTRAP` | creates topics, records and groups |
/// | `measure BOOTSTRAP CONSOLE ROUNDS PAGES` | times calls, and a producer with and without them |
public final class ConsoleAtScale {

  private static final int TOPICS = 10_000;
  private static final int GROUPS = 1_000;
  private static final int BATCH = 500;
  private static final int WARMING_ROUNDS = 10;
  private static final long PHASE_NANOS = TimeUnit.SECONDS.toNanos(6);
  private static final long RECORD_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /// An open page asks so often.
  private static final long PAGE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final int PATIENCE_MS = 60_000;
  private static final String OK = "HTTP/1.1 200";
  private static final String IN_USE = "producer, console in use";
  private static final String UNUSED = "producer, nobody looks";

  private static final List<String> CALLS =
      List.of(
          "overview",
          "topics?by=size",
          "topic?name=topic-00001",
          "topic/settings?name=topic-00001",
          "topic/keys?name=topic-00001",
          "groups",
          "group?id=group-0001",
          "brokers",
          "changes",
          "find?q=77");

  private final Map<String, List<Long>> times = new TreeMap<>();

  private final long callNanos;
  private int calls;

  private ConsoleAtScale(int openPages) {
    callNanos = PAGE_NANOS / openPages;
  }

  public static void main(String[] arguments) throws Exception {
    Map<String, Object> cluster = Map.of("bootstrap.servers", arguments[1], "linger.ms", 0);
    try (var producer =
        new KafkaProducer<>(cluster, new StringSerializer(), new StringSerializer())) {
      if (arguments[0].equals("fill")) {
        try (Admin admin = Admin.create(cluster)) {
          fill(admin, producer);
        }
      } else {
        new ConsoleAtScale(Integer.parseInt(arguments[4]))
            .measure(producer, arguments[2], Integer.parseInt(arguments[3]));
      }
    }
  }

  private static String topic(int number) {
    return "topic-%05d".formatted(number);
  }

  /// Each group has a topic of its own, and is one record behind.
  public static void fill(Admin admin, Producer<String, String> producer) throws Exception {
    for (int from = 0; from < TOPICS; from += BATCH) {
      admin
          .createTopics(
              IntStream.range(from, from + BATCH)
                  .mapToObj(i -> new NewTopic(topic(i), 1, (short) 1))
                  .toList())
          .all()
          .get();
    }
    short replicas = (short) Math.min(3, admin.describeCluster().nodes().get().size());
    admin.createTopics(List.of(new NewTopic("load", 3, replicas))).all().get();
    try (var threads = Executors.newFixedThreadPool(50)) {
      List<Callable<Void>> groups =
          IntStream.range(0, GROUPS)
              .<Callable<Void>>mapToObj(i ->
                  () -> {
                    producer.send(new ProducerRecord<>(topic(i), "key-" + i, "{}")).get();
                    return admin
                        .alterConsumerGroupOffsets(
                            "group-%04d".formatted(i),
                            Map.of(new TopicPartition(topic(i), 0), new OffsetAndMetadata(0)))
                        .all()
                        .get();
                  })
              .toList();
      for (var group : threads.invokeAll(groups)) {
        group.get();
      }
    }
  }

  /// The first rounds are shown apart: the node loads and compiles the console's code in them.
  private void measure(Producer<String, String> producer, String console, int rounds)
      throws Exception {
    produce(producer, UNUSED);
    for (int stretch : List.of(WARMING_ROUNDS, rounds)) {
      times.clear();
      runRounds(producer, console, stretch);
      print(stretch);
    }
  }

  /// Phases with and without calls take turns, so that both feel the same machine. Their order
  /// changes, since a node's duties of each minute would always meet the same phase.
  private void runRounds(Producer<String, String> producer, String console, int rounds)
      throws Exception {
    try (var thread = Executors.newSingleThreadExecutor()) {
      for (int round = 0; round < rounds; round++) {
        for (String phase : round % 2 == 0 ? List.of(IN_USE, UNUSED) : List.of(UNUSED, IN_USE)) {
          var browsing = thread.submit(phase.equals(IN_USE) ? () -> browse(console) : () -> {});
          produce(producer, phase);
          browsing.get();
        }
      }
    }
  }

  private void print(int rounds) {
    System.out.printf("%d rounds%n", rounds);
    times.forEach((what, nanos) ->
        System.out.printf(
            Locale.ROOT,
            "%-34s %6d times, ms: p50 %7.2f  p95 %7.2f  p99 %7.2f%n",
            what,
            nanos.size(),
            ms(nanos, 0.5),
            ms(nanos, 0.95),
            ms(nanos, 0.99)));
    printRounds(IN_USE, rounds);
    printRounds(UNUSED, rounds);
  }

  /// One stall of the machine can decide the p99 of all rounds together, so each is shown alone.
  private void printRounds(String phase, int rounds) {
    List<Long> all = times.get(phase);
    System.out.printf("%-34s p99 of each round:", phase);
    all.stream()
        .gather(Gatherers.windowFixed(all.size() / rounds))
        .forEach(round -> System.out.printf(Locale.ROOT, " %.2f", ms(round, 0.99)));
    System.out.println();
  }

  /// A record's time counts from when it was due, so a stall hides nothing.
  private void produce(Producer<String, String> producer, String phase) throws Exception {
    List<Future<?>> sent = new ArrayList<>();
    long began = System.nanoTime();
    for (int i = 0; i < PHASE_NANOS / RECORD_NANOS; i++) {
      long due = awaitNanos(began + i * RECORD_NANOS);
      sent.add(
          producer.send(
              new ProducerRecord<>("load", i % 3, "key", "x".repeat(100)),
              (_, _) -> note(phase, due)));
    }
    for (Future<?> each : sent) {
      each.get();
    }
  }

  private void browse(String console) {
    long began = System.nanoTime();
    for (int i = 0; i < PHASE_NANOS / callNanos; i++) {
      String call = CALLS.get(calls++ % CALLS.size());
      long due = awaitNanos(began + i * callNanos);
      get(URI.create(console), "/api/" + call);
      note("call " + call, due);
    }
  }

  /// By a plain socket: the threads and the garbage of an HTTP client would delay the producer in
  /// this process.
  private static void get(URI console, String target) {
    String request =
        "GET %s HTTP/1.1\r\nHost: %s\r\nX-Millrace: 1\r\nConnection: close\r\n\r\n"
            .formatted(target, console.getAuthority());
    try (Socket socket = new Socket(console.getHost(), console.getPort())) {
      socket.setSoTimeout(PATIENCE_MS);
      socket.getOutputStream().write(request.getBytes(US_ASCII));
      String status = new String(socket.getInputStream().readNBytes(OK.length()), US_ASCII);
      if (!status.equals(OK)) {
        throw new IllegalStateException(target + " is answered with " + status);
      }
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long awaitNanos(long due) {
    while (due - System.nanoTime() > 0) {
      LockSupport.parkNanos(due - System.nanoTime());
    }
    return due;
  }

  private synchronized void note(String what, long beganNanos) {
    times.computeIfAbsent(what, _ -> new ArrayList<>()).add(System.nanoTime() - beganNanos);
  }

  private static double ms(List<Long> nanos, double share) {
    List<Long> sorted = nanos.stream().sorted().toList();
    return sorted.get((int) Math.ceil(share * sorted.size()) - 1) / 1e6;
  }
}
