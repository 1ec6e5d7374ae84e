package io.millrace.acceptance.work;

import static io.millrace.acceptance.harness.Clients.get;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.PreloadLibrary;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.harness.TestCluster;
import io.millrace.acceptance.work.MeteredNode.Count;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Bounds a leader's work for one record of 1 KB, from its Produce request to its Fetch response.
/// The three nodes have 1, 7 and 31 loops, and replicate over TLS.
@OnlyMillrace
class RuntimeCountsTest {
  private static final List<Integer> LOOPS = List.of(1, 7, 31);
  private static final int PARTITIONS = 8;
  private static final int PRODUCERS = 4;
  private static final int ROUNDS = 100;
  private static final String VALUE = "x".repeat(1_000);
  private static final String PASSWORD = "secret-of-the-store";
  private static final TestCluster CLUSTER =
      TestCluster.combined(3, "PLAINTEXT:PLAINTEXT", "SSL:SSL", "CONTROLLER:PLAINTEXT");
  private static final Path STORE = CLUSTER.directory().resolve("node.p12");

  @BeforeAll
  static void start() throws IOException {
    String library =
        PreloadLibrary.compile("src/test/resources/work/count-calls.c", CLUSTER.directory());
    Program.of(
            Path.of(System.getProperty("java.home"), "bin", "keytool"),
            "-genkeypair -keyalg EC -dname CN=node -ext san=ip:127.0.0.1 -storepass %s -keystore %s"
                .formatted(PASSWORD, STORE)
                .split(" "))
        .run()
        .expectSuccess();
    CLUSTER
        .staticQuorum("CONTROLLER")
        .with(
            """
            inter.broker.listener.name=SSL
            broker.session.timeout.ms=60000
            ssl.keystore.location=%1$s
            ssl.keystore.password=%2$s
            ssl.truststore.location=%1$s
            ssl.truststore.password=%2$s
            """
                .formatted(STORE, PASSWORD));
    for (int id = 1; id <= 3; id++) {
      startMetered(CLUSTER.node(id), LOOPS.get(id - 1), library);
    }
    CLUSTER.node(1).awaitBrokers(3);
    CLUSTER.awaitReady();
  }

  @AfterAll
  static void stop() {
    CLUSTER.close();
  }

  /// Two requests and an append need five calls. With TLS, the Java client sends a Produce request
  /// in several pieces, each of which may take a poll and a read.
  @ParameterizedTest
  @CsvSource({"PLAINTEXT, 7, 4, 750", "SSL, 9, 6, 1300"})
  void aRequestTakesOneReadAndOneSend(
      String protocol, double maxCalls, double maxPolls, double maxHeapBytes) throws Exception {
    try (var node = new MeteredNode(CLUSTER.node(1));
        var load = new Load(protocol, List.of(1))) {
      Map<Count, Double> counts = node.measure(() -> load.round(1));
      System.out.printf("%s, per record: %s%n", protocol, counts);

      assertThat(counts.get(Count.CALLS)).isBetween(4.0, maxCalls);
      assertThat(counts.get(Count.COPIED_BYTES)).as("three copies").isBetween(3_000.0, 4_200.0);
      assertThat(counts.get(Count.POLLS)).isBetween(0.5, maxPolls);
      assertThat(counts.get(Count.HEAP_BYTES)).isBetween(1.0, maxHeapBytes);
    }
  }

  /// A record may wake the loops of both followers, of its producer and of its consumer.
  @ParameterizedTest
  @CsvSource({"1, 0, 0.5", "7, 0.5, 5", "31, 0.5, 5"})
  void wakeUpsAndContentionDoNotGrowWithTheLoops(int loops, double minWakeUps, double maxWakeUps)
      throws Exception {
    int leader = LOOPS.indexOf(loops) + 1;
    try (var node = new MeteredNode(CLUSTER.node(leader));
        var load = new Load("SSL", List.of(leader, leader % 3 + 1, (leader + 1) % 3 + 1))) {
      Map<Count, Double> counts = node.measure(() -> load.round(1));
      List<String> contended =
          node.contendedMonitors(
              () -> IntStream.range(0, ROUNDS).forEach(_ -> load.round(PRODUCERS)));
      System.out.printf(
          "%d loops, per record: %s; contended in %d records: %s%n",
          loops,
          counts,
          ROUNDS * PRODUCERS,
          contended.stream().collect(groupingBy(name -> name, counting())));

      assertThat(node.loops()).isEqualTo(loops);
      assertThat(counts.get(Count.WAKE_UPS)).isBetween(minWakeUps, maxWakeUps);
      assertThat(contended).hasSizeLessThan(ROUNDS * PRODUCERS / 2);
    }
  }

  /// A topic with its producers and one consumer.
  private static final class Load implements AutoCloseable {
    private final String topic = Suite.unique("counts");
    private final Clients clients;
    private final List<Producer<String, String>> producers;
    private final Consumer<String, String> consumer;
    private int sent;

    Load(String protocol, List<Integer> replicas) {
      clients =
          new Clients(
              CLUSTER.bootstrap(protocol),
              Map.of(
                  "security.protocol",
                  protocol,
                  "ssl.truststore.location",
                  STORE.toString(),
                  "ssl.truststore.password",
                  PASSWORD));
      List<Integer> partitions = IntStream.range(0, PARTITIONS).boxed().toList();
      clients.create(
          new NewTopic(topic, partitions.stream().collect(toMap(it -> it, _ -> replicas))));
      producers = Stream.generate(() -> clients.producer("linger.ms", 0)).limit(PRODUCERS).toList();
      consumer = clients.consumer();
      consumer.assign(partitions.stream().map(it -> new TopicPartition(topic, it)).toList());
      consumer.assignment().forEach(partition -> consumer.seek(partition, 0));
    }

    /// So many producers send one record each, at the same time, and the consumer reads them.
    void round(int records) {
      producers.stream()
          .limit(records)
          .map(it -> it.send(new ProducerRecord<>(topic, sent++ % PARTITIONS, null, VALUE)))
          .toList()
          .forEach(acknowledgement -> get(acknowledgement));
      for (int left = records; left > 0; ) {
        int read = consumer.poll(Await.PATIENCE).count();
        assertThat(read).isPositive();
        left -= read;
      }
    }

    @Override
    public void close() {
      producers.forEach(Producer::close);
      consumer.close();
      clients.close();
    }
  }

  private static void startMetered(NodeProcess node, int loops, String library) throws IOException {
    Path counters = Files.createDirectories(node.directory()).resolve(MeteredNode.COUNTERS);
    Files.write(counters, new byte[4 * Long.BYTES]);
    // Without escape analysis, allocations do not depend on what is compiled.
    node.jvmOptions(
        "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xms64m -Xmx1200m"
            + " -Djava.rmi.server.hostname=127.0.0.1 -XX:ActiveProcessorCount="
            + (loops + 1));
    node.wrappedBy(it -> it.with("LD_PRELOAD", library).with("CALL_COUNTS", counters.toString()))
        .start();
  }
}
