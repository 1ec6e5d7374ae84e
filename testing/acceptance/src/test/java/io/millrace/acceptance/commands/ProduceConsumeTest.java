package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `millrace produce` and `millrace consume` with the files and slips of every day.
class ProduceConsumeTest {
  private static final String TABLE = "id,name\na,Jürgen\nb,\"x, y\"\n";
  private static final String LINES = "a:Jürgen\nb:x, y\n";

  @RegisterExtension static final Broker broker = Broker.judged();

  private final Path directory = Suite.scratchDirectory("records");

  @AfterEach
  void clean() {
    Suite.delete(directory);
  }

  @Test
  void aDumpWrittenBackIsTheSameTopic() throws IOException {
    String topic = broker.clients().topic("original", 3);
    String copy = broker.clients().topic("copy", 3);
    // Not so old that the retention takes them.
    long firstMs = System.currentTimeMillis() - 60_000;
    try (Producer<String, String> producer = broker.clients().producer()) {
      for (int i = 0; i < 30; i++) {
        var record =
            new ProducerRecord<>(
                topic, i % 3, firstMs + i, "k" + i % 7, i % 5 == 0 ? null : "v\n" + i);
        record.headers().add("binary", new byte[] {(byte) 0xff, (byte) i}).add("text", new byte[0]);
        producer.send(record);
      }
    }
    Path dump = directory.resolve("dump");
    Files.writeString(dump, consume(topic, "--from-beginning", "-e", "--json").out());
    produce(dump, copy, "--input", "dump").expectSuccess();

    assertThat(contents(copy)).hasSize(30).isEqualTo(contents(topic));
  }

  private static List<String> contents(String topic) {
    List<String> contents = new ArrayList<>();
    for (ConsumerRecord<String, String> each : broker.clients().readAll(topic)) {
      contents.add(
          each.partition()
              + "@"
              + each.offset()
              + " "
              + each.timestamp()
              + " "
              + each.key()
              + " "
              + each.value()
              + " "
              + each.headers());
    }
    return contents;
  }

  @Test
  void filesMeanTheSameHoweverTheyWereSaved() throws IOException {
    Charset windows = Charset.forName("windows-1252");
    Map<String, byte[]> saved =
        Map.of(
            "bom", ("\uFEFF" + LINES).getBytes(StandardCharsets.UTF_8),
            "utf-16", ("\uFEFF" + LINES.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_16LE),
            "blank lines", (LINES + "\n\n").getBytes(StandardCharsets.UTF_8));
    for (Map.Entry<String, byte[]> each : saved.entrySet()) {
      String topic = broker.clients().topic("saved", 1);
      produce(write(each.getValue()), topic, "-K", ":").expectSuccess();
      assertThat(keysAndValues(topic)).as(each.getKey()).containsExactly("a=Jürgen", "b=x, y");
    }

    String topic = broker.clients().topic("windows", 1);
    Program.Ended refused = produce(write(LINES.getBytes(windows)), topic, "-K", ":");
    assertThat(refused.exitCode()).isEqualTo(2);
    assertThat(refused.err()).contains("line 1: not UTF-8", "--encoding");
    produce(write(LINES.getBytes(windows)), topic, "-K", ":", "--encoding", "windows-1252")
        .expectSuccess();
    assertThat(keysAndValues(topic)).containsExactly("a=Jürgen", "b=x, y");
  }

  @Test
  void aTableOfASpreadsheetIsRead() throws IOException {
    String topic = broker.clients().topic("table", 1);
    produce(
            write(("\uFEFF" + TABLE).getBytes(StandardCharsets.UTF_8)),
            topic,
            "-i",
            "csv",
            "--key-field",
            "id")
        .expectSuccess();
    assertThat(keysAndValues(topic))
        .containsExactly(
            "a={\"id\":\"a\",\"name\":\"Jürgen\"}", "b={\"id\":\"b\",\"name\":\"x, y\"}");
  }

  @Test
  void whatIsDoubtfulIsRefusedBeforeTheFirstRecord() throws IOException {
    String topic = broker.clients().topic("doubtful", 1);
    Path lines = write("a:1\nb\nc:3\nd\n".getBytes(StandardCharsets.UTF_8));
    Path objects = write("{\"id\":1}\n{\"id\":\n".getBytes(StandardCharsets.UTF_8));
    Map<Program.Ended, String> refusals =
        Map.of(
            produce(lines, topic, "-K", ":"), "line 4",
            produce(objects, topic, "--key-field", "id"), "line 2",
            produce(
                    write("{\"id\":1}\n".getBytes(StandardCharsets.UTF_8)),
                    topic,
                    "--key-field",
                    "di"),
                "no record has the field \"di\"",
            produce(directory, topic), "it is a directory",
            produce(lines, topic, "-z", "zip", "--acks", "9"), "--acks 9");
    refusals.forEach((ended, message) -> {
      assertThat(ended.err()).contains(message).doesNotContain("\tat ");
      assertThat(ended.exitCode()).as(message).isEqualTo(2);
    });
    assertThat(broker.clients().readAll(topic)).isEmpty();

    Program.Ended asked = produce(lines, topic, "-K", ":", "--key-optional").expectSuccess();
    assertThat(asked.err()).contains("4 records", "2 without a key");
  }

  @Test
  void readingBeginsAndEndsWhereOneSays() throws IOException {
    String topic = broker.clients().topic("places", 1, Map.of("retention.ms", "-1"));
    try (Producer<String, String> producer = broker.clients().producer()) {
      for (int i = 0; i < 10; i++) {
        // 2026-12-21T10:00Z and a minute each
        producer.send(
            new ProducerRecord<>(topic, 0, 1_797_847_200_000L + i * 60_000L, "k" + i % 2, "v" + i));
      }
    }
    assertThat(consume(topic, "-o", "-2", "-e").lines()).containsExactly("v8", "v9");
    assertThat(consume(topic, "-o", "7", "-e").lines()).containsExactly("v7", "v8", "v9");
    assertThat(consume(topic, "-o", "@2026-12-21T10:08Z", "-e").lines())
        .containsExactly("v8", "v9");
    assertThat(consume(topic, "-o", "@2026-12-21T10:02Z", "--until", "2026-12-21T10:04Z").lines())
        .containsExactly("v2", "v3");
    assertThat(consume(topic, "--until", "3", "--key", "k0").lines()).containsExactly("v0", "v2");
    assertThat(consume(topic, "--from-beginning", "-e", "--grep", "[45]$").lines())
        .containsExactly("v4", "v5");
    assertThat(consume(topic, "-o", "-1", "-e", "-f", "%t %p %o %k %v %h\\n").out())
        .isEqualTo(topic + " 0 9 k1 v9 \n");
  }

  @Test
  void everyThingThatIsNotThereIsNamed() {
    String topic = broker.clients().topic("there", 1);
    Program.Ended topics = run("consume", topic, "nope", "nada", "-e");
    assertThat(topics.exitCode()).isEqualTo(1);
    assertThat(topics.err())
        .contains("nope does not exist", "nada does not exist")
        .doesNotContain("\tat ");

    Program.Ended partition = run("consume", topic, "-p", "5", "-e");
    assertThat(partition.exitCode()).isEqualTo(1);
    assertThat(partition.err()).contains("only partition 0, no 5").doesNotContain("\tat ");

    Program.Ended written = run("produce", topic, "-p", "5");
    assertThat(written.exitCode()).isEqualTo(1);
    assertThat(written.err()).contains("only partition 0, no 5").doesNotContain("\tat ");

    Program.Ended place = run("consume", topic, "-o", "tomorow");
    assertThat(place.exitCode()).isEqualTo(2);
    assertThat(place.err()).contains("-o").doesNotContain("\tat ");

    String stopped = "127.0.0.1:" + FreePorts.chooseOne();
    for (String command : List.of("produce", "consume")) {
      Program.Ended ended = Millrace.command(command, topic, "-b", stopped).run();
      assertThat(ended.exitCode()).isEqualTo(3);
      assertThat(ended.err()).contains("cannot connect to " + stopped).doesNotContain("\tat ");
    }
  }

  private Path write(byte[] content) throws IOException {
    return Files.write(Files.createTempFile(directory, "input", ""), content);
  }

  private static List<String> keysAndValues(String topic) {
    return broker.clients().readAll(topic).stream()
        .map(each -> each.key() + "=" + each.value())
        .toList();
  }

  private static Program.Ended produce(Path file, String topic, String... options) {
    List<String> words = new ArrayList<>(List.of("produce", topic, "-f", file.toString()));
    words.addAll(List.of(options));
    return run(words.toArray(String[]::new));
  }

  private static Program.Ended consume(String topic, String... options) {
    List<String> words = new ArrayList<>(List.of("consume", topic));
    words.addAll(List.of(options));
    return run(words.toArray(String[]::new)).expectSuccess();
  }

  private static Program.Ended run(String... words) {
    return broker.run(words);
  }
}
