package io.millrace.cli.management;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandRun;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SendBackTest {
  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required ";

  private static ManagedNode node;

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    node =
        new ManagedNode(
            dir,
            Map.of(
                "listeners",
                "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "sasl.enabled.mechanisms",
                "PLAIN",
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                LOGIN + "user_ann=pw;"));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  /// Creates the topic and `TOPIC.dlq`, whose letters are even and odd by turns.
  private static void fail(String topic, int letters) {
    node.createTopic(topic, 1);
    node.createTopic(topic + ".dlq", 1);
    try (var producer =
        new KafkaProducer<>(
            node.connection(), new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int i = 0; i < letters; i++) {
        String value = (i % 2 == 0 ? "even " : "odd ") + i;
        var _ = producer.send(new ProducerRecord<>(topic + ".dlq", value.getBytes(UTF_8)));
      }
    }
  }

  private static void send(String topic, String options) throws Exception {
    CommandRun run =
        node.run(
            "millrace topic send-back %1$s.dlq --to %1$s --execute ".formatted(topic) + options);
    assertThat(run.status()).as(run.err()).isZero();
    // The next plan sees the progress only after the transaction's markers.
    node.admin
        .listConsumerGroupOffsets(
            "millrace-send-back." + topic + ".dlq",
            new ListConsumerGroupOffsetsOptions().requireStable(true))
        .all()
        .get();
  }

  private static List<String> written(String topic) {
    String consume = "millrace consume --from-beginning -e --isolation-level read_uncommitted ";
    return node.run(consume + topic).out().lines().toList();
  }

  @Test
  void eachLetterIsSentOnceWhateverTheQueryUnlessAskedAgain() throws Exception {
    fail("orders", 2_000);

    send("orders", "--query o:1990-1999");
    send("orders", "--query even");
    assertThat(written("orders")).hasSize(1_005);
    var plan = node.plan("`kind`:`send-back`,`from`:`orders.dlq`,`to`:`orders`");
    assertThat(plan.toString()).contains("995 more records").doesNotContain("No progress");
    send("orders", "");
    send("orders", "--query odd");
    assertThat(written("orders")).hasSize(2_000).doesNotHaveDuplicates();

    send("orders", "--query o:0-9 --again");
    send("orders", "");
    assertThat(written("orders")).hasSize(2_010);
  }

  @Test
  void manyLettersShareATransaction() throws Exception {
    fail("bulk", 30_000);
    send("bulk", "");
    assertThat(written("bulk")).hasSize(30_000).doesNotHaveDuplicates();
    var partition = new TopicPartition("bulk", 0);
    var ends = node.admin.listOffsets(Map.of(partition, OffsetSpec.latest()));
    // Each leaves a marker. There are six, unless one takes over a second.
    assertThat(ends.partitionResult(partition).get().offset() - 30_000).isLessThan(20);
  }

  @Test
  void aLetterThatCannotBeSentAbortsNoEarlierStep() throws Exception {
    fail("parts", 1_200);
    try (var producer =
        new KafkaProducer<>(
            node.connection(), new ByteArraySerializer(), new ByteArraySerializer())) {
      var letter = new ProducerRecord<byte[], byte[]>("parts.dlq", null);
      Map.of("topic", "parts", "partition", "0", "group", "g")
          .forEach(
              (name, value) -> letter.headers().add("__dlq.errors." + name, value.getBytes(UTF_8)));
      var _ = producer.send(letter);
    }
    CommandRun run = node.run("millrace topic send-back parts.dlq --to parts --execute");
    assertThat(run.err()).contains("offset 1200 has only headers");
    send("parts", "--query o:0-1199");
    assertThat(written("parts")).hasSize(1_200).doesNotHaveDuplicates();
  }

  @Test
  void takesOverTheProgressThatRelease08StoredForAQuery() throws Exception {
    fail("bills", 20);
    node.commit(
        "millrace-send-back.bills.dlq." + Integer.toHexString("even".hashCode()),
        "bills.dlq",
        0,
        20);

    send("bills", "--query even");
    send("bills", "");

    assertThat(written("bills")).hasSize(10).allMatch(it -> it.startsWith("odd"));
  }

  @Test
  void namesEachMissingAcl() throws Exception {
    fail("mail", 2);
    String[][] steps = {
      {"Read on the topic mail.dlq", "describe topic mail.dlq"},
      {"Read on the groups with the prefix mail.dlq.millrace-send-back", "read group '*'"},
      {"Read on the topic mail.dlq", "read topic mail.dlq"},
      {"Write on the transactional id mail.dlq.millrace-send-back", "write transactional-id '*'"},
      {"Write on the topic mail", "describe topic mail"},
      {"Write on the topic mail", "write topic mail"}
    };
    for (String[] step : steps) {
      ManagedNode.await(() -> sendAsAnn().err().contains("You need the permission " + step[0]));
      node.run("millrace acl allow ann " + step[1]);
    }
    ManagedNode.await(() -> sendAsAnn().status() == 0);
  }

  private static CommandRun sendAsAnn() {
    return CommandRun.of(
        "topic",
        "send-back",
        "mail.dlq",
        "--to=mail",
        "--execute",
        "-b127.0.0.1:" + node.port("SASL_PLAINTEXT"),
        "-Xsecurity.protocol=SASL_PLAINTEXT",
        "-Xsasl.mechanism=PLAIN",
        "-Xsasl.jaas.config=" + LOGIN + "username=ann password=pw;");
  }
}
