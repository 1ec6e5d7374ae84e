package io.millrace.acceptance.links;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.BootstrapName;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Linking;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Running clients continue at the new primary when their bootstrap name moves.
@OnlyMillrace
class ClientsFollowTest {
  private static final int RECORDS = 5;

  enum Switch {
    PLANNED,
    DISASTER
  }

  @AutoClose private final NodeProcess east = Linking.node();
  @AutoClose private final NodeProcess west = Linking.node();

  @ParameterizedTest
  @EnumSource
  void producersConsumersAndStreamsContinue(Switch kind, @TempDir Path state) throws IOException {
    for (NodeProcess each : List.of(east, west)) {
      each.with("group.streams.min.heartbeat.interval.ms", "200")
          .with("group.streams.heartbeat.interval.ms", "200")
          .with("group.streams.initial.rebalance.delay.ms", "0");
    }
    Linking.startPair(east, west);
    east.run("topic create orders numbers payments count-classic count-streams -p 1")
        .expectSuccess();
    Linking.execute(west, "create peer");
    try (var name = new BootstrapName(east.bootstrap());
        var clients = new Clients(name.address());
        var classic = new GroupMember(clients, "orders", "classic");
        var consumer = new GroupMember(clients, "orders", "consumer");
        var _ = startCounter(name, "classic", state);
        var _ = startCounter(name, "streams", state);
        var librdkafka = startLibrdkafka(name, state);
        var producer = clients.producer();
        var transactional = clients.producer("transactional.id", "payer")) {
      List<String> before = send(producer, "before");
      transactional.initTransactions();
      pay(transactional, "before");
      classic.await(before);
      consumer.await(before);
      awaitCounts(east, RECORDS);
      awaitProgress(librdkafka);

      if (kind == Switch.DISASTER) {
        // The client waits for each of its records, so the failover must not lose one.
        Files.createFile(state.resolve("pause"));
        Await.until("librdkafka pauses", librdkafka::err, it -> it.contains("paused"));
      }
      switchOver(kind);
      Files.deleteIfExists(state.resolve("pause"));
      name.moveTo(west.bootstrap());

      List<String> after = send(producer, "after");
      assertThat(Topics.values(west.clients(), "orders"))
          .isEqualTo(Stream.concat(before.stream(), after.stream()).toList());
      assertThat(classic.await(after)).containsOnlyOnceElementsOf(before);
      assertThat(consumer.await(after)).containsOnlyOnceElementsOf(before);
      awaitCounts(west, 2 * RECORDS);

      assertThatThrownBy(() -> pay(transactional, "rejected"))
          .hasStackTraceContaining(InvalidPidMappingException.class.getSimpleName());
      try (var recreated = clients.producer("transactional.id", "payer")) {
        recreated.initTransactions();
        pay(recreated, "after");
      }
      Await.untilAsserted(
          "the commit is visible",
          () ->
              assertThat(Topics.values(west.clients(), "payments"))
                  .containsExactly("before", "after"));

      List<String> read = awaitProgress(librdkafka);
      assertThat(read).containsOnlyOnce("0");
      assertThat(Topics.values(west.clients(), "numbers"))
          .doesNotHaveDuplicates()
          .containsAll(read);
    }
  }

  private void switchOver(Switch kind) {
    if (kind == Switch.PLANNED) {
      east.run("config set broker default rebootstrap.listeners=PLAINTEXT").expectSuccess();
      Linking.execute(west, "reverse peer");
      return;
    }
    for (String group : List.of("classic", "consumer", "count-classic", "count-streams")) {
      Await.until(
          group + " is copied",
          () -> Topics.committed(west.clients(), group),
          it -> it.containsValue((long) RECORDS));
    }
    Await.until(
        "numbers is copied",
        () -> Topics.committed(west.clients(), "numbers"),
        it -> !it.isEmpty());
    for (String topic :
        List.of(
            "numbers",
            "payments",
            "count-classic",
            "count-streams",
            "count-classic-store-changelog",
            "count-streams-store-changelog")) {
      Topics.awaitEqual(east.clients(), west.clients(), topic);
    }
    east.kill();
    Linking.execute(west, "failover peer");
  }

  private static List<String> send(Producer<String, String> producer, String prefix) {
    List<String> values = IntStream.range(0, RECORDS).mapToObj(i -> prefix + i).toList();
    values.forEach(value -> get(producer.send(new ProducerRecord<>("orders", "key", value))));
    return values;
  }

  private static void pay(Producer<String, String> producer, String value) {
    producer.beginTransaction();
    get(producer.send(new ProducerRecord<>("payments", value)));
    producer.commitTransaction();
  }

  /// A Streams application that counts the orders exactly once.
  private static KafkaStreams startCounter(BootstrapName name, String protocol, Path state) {
    var builder = new StreamsBuilder();
    builder.<String, String>stream("orders")
        .groupByKey()
        .count(
            Materialized.<String, Long>as(Stores.inMemoryKeyValueStore("store"))
                .withCachingDisabled())
        .toStream()
        .mapValues(count -> Long.toString(count))
        .to("count-" + protocol);
    var properties = new Properties();
    properties.put("application.id", "count-" + protocol);
    properties.put("bootstrap.servers", name.address());
    properties.put("group.protocol", protocol);
    properties.put("processing.guarantee", "exactly_once_v2");
    properties.put("default.key.serde", Serdes.StringSerde.class);
    properties.put("default.value.serde", Serdes.StringSerde.class);
    properties.put("state.dir", state.toString());
    var streams = new KafkaStreams(builder.build(), properties);
    streams.setUncaughtExceptionHandler(_ -> StreamThreadExceptionResponse.REPLACE_THREAD);
    streams.start();
    return streams;
  }

  private static void awaitCounts(NodeProcess primary, int total) {
    List<String> counts = IntStream.rangeClosed(1, total).mapToObj(String::valueOf).toList();
    for (String topic : List.of("count-classic", "count-streams")) {
      Await.until(
          topic + " has each count once",
          () -> Topics.values(primary.clients(), topic),
          counts::equals);
    }
  }

  /// `acceptance.python` selects another interpreter, and with it another librdkafka.
  private static Program.Running startLibrdkafka(BootstrapName name, Path directory) {
    return Program.ofSystem(
            System.getProperty("acceptance.python", "/usr/bin/python3"),
            "python3-confluent-kafka",
            Suite.basedir().resolve("clients/python/follow.py").toString(),
            name.address(),
            "numbers")
        .in(directory)
        .start();
  }

  private static List<String> awaitProgress(Program.Running client) {
    long before = client.out().lines().distinct().count();
    Await.until(
        "librdkafka writes and reads",
        client::err,
        _ -> client.out().lines().distinct().count() > before + 2);
    return client.out().lines().toList();
  }
}
