package io.millrace.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.millrace.acceptance.flights.Flights;
import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A browser at a node's console: 20,000 flights, a group that is behind, dead letters, and texts
/// that want to be more than text.
@OnlyMillrace
class ConsoleTest {
  private static final int PORT = FreePorts.chooseOne();
  private static final String GROUP = "delay-alerts";
  private static final String SOUGHT = "GGG";
  private static final String HOSTILE = "<img src=x onerror=alert(1)>\u001b[31m\u202e=1+1";

  private static final Path AUDIT = Suite.scratchDirectory("console-audit");

  @RegisterExtension
  static final Broker broker =
      Broker.judged()
          .with("console.listener", "127.0.0.1:" + PORT)
          .with("console.cluster.name", "test")
          .with("console.masks", "retries:header.authorization=hide")
          .with("audit.log.file", AUDIT.resolve("audit.log").toString());

  @BeforeAll
  static void fill() {
    Admin admin = broker.clients().admin();
    broker
        .clients()
        .create(
            new NewTopic("flights", 6, (short) 1),
            new NewTopic("retries", 1, (short) 1),
            new NewTopic("orders", 1, (short) 1),
            new NewTopic("orders.dlq", 1, (short) 1));
    try (Producer<String, String> producer = broker.clients().producer("client.id", HOSTILE)) {
      for (Flights.Event flight : Flights.ALL) {
        producer.send(new ProducerRecord<>("flights", flight.key(), flight.value()));
      }
      ProducerRecord<String, String> hostile =
          new ProducerRecord<>("flights", HOSTILE, "hostile " + HOSTILE);
      hostile.headers().add(HOSTILE, HOSTILE.getBytes(StandardCharsets.UTF_8));
      producer.send(hostile);
      ProducerRecord<String, String> dead =
          new ProducerRecord<>("orders.dlq", "42", "{\"order\":42}");
      dead.headers().add("kafka_dlt-original-topic", "orders".getBytes(StandardCharsets.UTF_8));
      producer.send(dead);
      var retry = new ProducerRecord<>("retries", "42", "{ \"order\":42 }\r\n");
      retry
          .headers()
          .add("attempt", new byte[] {'1'})
          .add("binary", new byte[] {0, -1})
          .add("trace", new byte[] {'a', '\r', '\n', 'b'})
          .add("Authorization", new byte[] {'s'})
          .add("null", null);
      producer.send(retry);
      producer.flush();
    }
    commitHalf(admin, GROUP);
    commitHalf(admin, HOSTILE);
  }

  /// As if the group had read half of each partition, and left.
  private static void commitHalf(Admin admin, String group) {
    Map<TopicPartition, OffsetAndMetadata> half = new HashMap<>();
    ends(admin).forEach((partition, end) -> half.put(partition, new OffsetAndMetadata(end / 2)));
    Clients.get(admin.alterConsumerGroupOffsets(group, half).all());
  }

  private static Map<TopicPartition, Long> ends(Admin admin) {
    Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
    for (int partition = 0; partition < 6; partition++) {
      latest.put(new TopicPartition("flights", partition), OffsetSpec.latest());
    }
    Map<TopicPartition, Long> ends = new HashMap<>();
    Clients.get(admin.listOffsets(latest).all())
        .forEach((partition, end) -> ends.put(partition, end.offset()));
    return ends;
  }

  @TestFactory
  List<DynamicTest> answersWhatPeopleComeFor() {
    List<DynamicTest> tests = new ArrayList<>();
    for (Browser.Check check : Browser.check("console.js", "http://127.0.0.1:" + PORT, HOSTILE)) {
      tests.add(check.asTest());
    }
    assertThat(tests).hasSizeGreaterThan(10);
    tests.add(dynamicTest("a record sent again is there twice", ConsoleTest::isThereTwice));
    tests.add(dynamicTest("a group moved to the start is there", ConsoleTest::isAtTheStart));
    tests.add(dynamicTest("an edit keeps all other bytes", ConsoleTest::keepsUntouchedBytes));
    return tests;
  }

  private static void keepsUntouchedBytes() {
    var records = broker.clients().readAll("retries");
    var expected = records.getFirst().headers().toArray();
    expected[0] = new RecordHeader("attempt", "edited".getBytes(StandardCharsets.UTF_8));
    assertThat(records.getLast().headers()).containsExactly(expected);
    assertThat(records.getLast().value()).isEqualTo(records.getFirst().value());
  }

  private static void isThereTwice() {
    long before = Flights.ALL.stream().filter(flight -> flight.key().equals(SOUGHT)).count();
    long now =
        broker.clients().readAll("flights").stream()
            .filter(flight -> SOUGHT.equals(flight.key()))
            .count();
    assertThat(now).isEqualTo(before + 1);
  }

  private static void isAtTheStart() {
    Map<TopicPartition, OffsetAndMetadata> offsets = broker.clients().committed(GROUP);
    assertThat(offsets.values()).extracting(OffsetAndMetadata::offset).containsOnly(0L);
  }
}
