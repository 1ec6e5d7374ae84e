package io.millrace.cli.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.records.text.InputRecord;
import io.millrace.cli.records.text.RecordOutput;
import io.millrace.cli.records.text.RecordPrinter;
import io.millrace.cli.records.text.Template;
import io.millrace.cli.records.text.TemplatePrinter;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.input.DoubtfulInput;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TemplateTest {
  @ParameterizedTest
  @CsvSource(
      value = {
        "%t %p %o %k %v %h\\n|t 3 42 key a value x=1,y=2\\n",
        "%s|a value",
        "%T %d %T{iso}|17 17 1970-01-01T00:00:00.017Z",
        "%K/%V/%S %%k|3/7/7 %k",
        "%k{hex}\\t%v{base64}\\x21|6b6579\\tYSB2YWx1ZQ==!"
      },
      delimiter = '|')
  void aFormatPrintsWhatItsLettersSay(String format, String printed) throws IOException {
    assertThat(print(format)).isEqualTo(printed.replace("\\n", "\n").replace("\\t", "\t"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "%t %p %o %k %v %h\\n",
        "%k %v %T %h\\n",
        "%T{iso},%h,%k,%v\\n",
        "%k{hex} %h %v{base64} %d",
        "%h\\n%k\\n%v\\n"
      })
  void whatAFormatPrintedItReads(String format) throws IOException {
    byte[] printed = print(format).getBytes(StandardCharsets.UTF_8);

    InputRecord record = Reading.records(printed, "--format", format).getFirst();

    assertThat(Reading.text(record.key()) + ":" + Reading.text(record.value()))
        .isEqualTo("key:a value");
    assertThat(record.headers())
        .extracting(header -> header.name() + Reading.text(header.value()))
        .containsExactly("x1", "y2");
    assertThat(record.timestamp()).isIn(17L, null);
    assertThat(record.partition()).isIn(3, null);
  }

  @Test
  void aValueMayHoldWhatSeparatesTheFields() throws IOException {
    assertThat(Reading.read("k some words \nk2 more\n", "--format", "%k %v\\n"))
        .containsExactly("k=some words ", "k2=more");
  }

  @Test
  void aLineThatDoesNotFitIsNamed() {
    assertThatThrownBy(() -> Reading.read("1 a\nb\n", "--format", "%p %v\\n"))
        .isInstanceOfSatisfying(
            DoubtfulInput.class, doubt -> assertThat(doubt.line()).isEqualTo(2));
    assertThatThrownBy(() -> Reading.read("99999999999 a\n", "--format", "%p %v\\n"))
        .isInstanceOf(DoubtfulInput.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"%x", "%", "%p{hex}", "%k{iso}", "%k{nope}", "\\q"})
  void unknownLettersAreRefused(String format) {
    assertThatThrownBy(() -> Template.parse(format)).isInstanceOf(CommandFailure.class);
  }

  @Test
  void aTerminalIsNotSentControlCharacters() throws IOException {
    var record =
        new ConsumerRecord<>("t", 0, 0, new byte[] {7}, "\033[2J".getBytes(StandardCharsets.UTF_8));
    var shown = new ByteArrayOutputStream();
    var piped = new ByteArrayOutputStream();
    RecordPrinter.plain(new RecordOutput(shown, true, ""), "\t").print(record);
    new TemplatePrinter(Template.parse("%k\\x1b[1m%v"), new RecordOutput(shown, true, ""))
        .print(record);
    RecordPrinter.plain(new RecordOutput(piped, false, ""), null).print(record);

    assertThat(shown.toString(StandardCharsets.UTF_8))
        .isEqualTo("\\x07\t\\x1b[2J\n\\x07\033[1m\\x1b[2J");
    assertThat(piped.toString(StandardCharsets.UTF_8)).isEqualTo("\033[2J\n");
  }

  private static String print(String format) throws IOException {
    var headers = new RecordHeaders();
    headers.add("x", new byte[] {'1'}).add("y", new byte[] {'2'});
    var record =
        new ConsumerRecord<>(
            "t",
            3,
            42,
            17,
            TimestampType.CREATE_TIME,
            3,
            7,
            "key".getBytes(StandardCharsets.UTF_8),
            "a value".getBytes(StandardCharsets.UTF_8),
            headers,
            Optional.empty());
    var out = new ByteArrayOutputStream();
    new TemplatePrinter(Template.parse(format), new RecordOutput(out, false, "")).print(record);
    return out.toString(StandardCharsets.UTF_8);
  }
}
