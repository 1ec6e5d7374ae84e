package io.millrace.cli.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.records.text.InputRecord;
import io.millrace.cli.records.text.JsonPrinter;
import io.millrace.cli.records.text.RecordOutput;
import io.millrace.cli.records.text.RecordPrinter;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.input.DoubtfulInput;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DumpTest {
  private static final byte[] BINARY = {0, (byte) 0xff, '\n', (byte) 0x80};

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  @Test
  void jsonLinesCarryEverything() throws IOException {
    ConsumerRecord<byte[], byte[]> record = record(-1, bytes("ключ"), null);
    record.headers().add("h", new byte[] {(byte) 0xff});
    RecordPrinter printer = new JsonPrinter(new RecordOutput(out, false, ""));
    printer.print(record);
    printer.print(record(-1, bytes("k"), bytes("v")));

    String[] lines = out.toString(StandardCharsets.UTF_8).split("\n");
    assertThat(lines).hasSize(2);
    assertThat(lines[0])
        .isEqualTo(
            "{\"topic\":\"t\",\"partition\":3,\"offset\":42,\"timestamp\":-1,\"key\":\"ключ\","
                + "\"value\":null,\"headers\":[{\"name\":\"h\",\"value_base64\":\"/w==\"}]}");
    assertThat((Map<?, ?>) Json.read(lines[1]))
        .hasToString("{topic=t, partition=3, offset=42, timestamp=-1, key=k, value=v}");
  }

  @Test
  void aDumpReadBackIsTheSameRecord() throws IOException {
    ConsumerRecord<byte[], byte[]> odd = record(1_700_000_000_123L, BINARY, BINARY);
    odd.headers().add("text", bytes("a=b,\u0000\"")).add("binary", BINARY).add("none", null);
    List<ConsumerRecord<byte[], byte[]>> written =
        List.of(
            odd,
            record(0, null, bytes("")),
            record(5, bytes(""), null),
            record(7, bytes("顿 👨\u200d💻"), bytes("{\"a\":\"\\u0000\"}\r\n\u2028")));
    RecordPrinter printer = new JsonPrinter(new RecordOutput(out, false, ""));
    for (ConsumerRecord<byte[], byte[]> each : written) {
      printer.print(each);
    }

    List<InputRecord> read = Reading.records(out.toByteArray(), "-i", "dump");

    assertThat(read).hasSameSizeAs(written);
    for (int i = 0; i < read.size(); i++) {
      InputRecord back = read.get(i);
      ConsumerRecord<byte[], byte[]> record = written.get(i);
      assertThat(back.key()).isEqualTo(record.key());
      assertThat(back.value()).isEqualTo(record.value());
      assertThat(back.timestamp()).isEqualTo(record.timestamp());
      assertThat(back.partition()).isEqualTo(3);
      assertThat(back.topic()).isEqualTo("t");
      var headers = new RecordHeaders();
      back.headers().forEach(header -> headers.add(header.name(), header.value()));
      assertThat(headers).isEqualTo(record.headers());
    }
  }

  @Test
  void dumpsOfOtherToolsAreRead() throws IOException {
    String kcat =
        "{\"topic\":\"t\",\"partition\":1,\"offset\":4,\"tstype\":\"create\",\"ts\":17,\"broker\":1,"
            + "\"headers\":[\"h\",\"1\"],\"key\":\"k\",\"payload\":\"v\"}";
    String rpk =
        "{\"topic\":\"t\",\"key\":\"k\",\"value\":\"v\",\"headers\":[{\"key\":\"h\",\"value\":\"1\"}],"
            + "\"timestamp\":17,\"partition\":1,\"offset\":4}";
    for (InputRecord record : Reading.records(bytes(kcat + "\n" + rpk), "-i", "dump")) {
      assertThat(Reading.text(record.key()) + Reading.text(record.value())).isEqualTo("kv");
      assertThat(record.timestamp()).isEqualTo(17);
      assertThat(record.headers())
          .singleElement()
          .extracting(InputRecord.Header::name)
          .isEqualTo("h");
    }
  }

  @Test
  void aValueThatIsJsonIsWrittenAsJson() throws IOException {
    assertThat(Reading.read("{\"key\":1,\"value\":{\"a\":[1.50,1e5,{}]}}", "-i", "dump"))
        .containsExactly("1={\"a\":[1.50,1e5,{}]}");
  }

  @Test
  void whatIsNoDumpIsNamed() {
    for (String wrong :
        List.of("{\"key\":\"k\"}", "{\"vlaue\":\"v\"}", "[1]", "text", "{\"value\":")) {
      assertThatThrownBy(() -> Reading.read(wrong, "-i", "dump"))
          .as(wrong)
          .isInstanceOf(DoubtfulInput.class);
    }
  }

  @Test
  void headersMayBeOneObjectAndTheTopicNull() throws IOException {
    String line = "{\"topic\":null,\"headers\":{\"key\":\"header\"},\"value\":\"v\"}";

    var record = Reading.records(line.getBytes(StandardCharsets.UTF_8), "-i", "dump").getFirst();

    assertThat(record.topic()).isNull();
    assertThat(record.key()).isNull();
    assertThat(record.headers())
        .extracting(header -> header.name() + "=" + Reading.text(header.value()))
        .containsExactly("key=header");
  }

  private static ConsumerRecord<byte[], byte[]> record(
      long timestamp, byte @Nullable [] key, byte @Nullable [] value) {
    return new ConsumerRecord<>(
        "t",
        3,
        42,
        timestamp,
        timestamp < 0 ? TimestampType.NO_TIMESTAMP_TYPE : TimestampType.CREATE_TIME,
        -1,
        -1,
        key,
        value,
        new RecordHeaders(),
        Optional.empty());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
