package io.millrace.cli.records;

import static io.millrace.cli.records.Reading.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.records.text.InputRecord;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.input.DoubtfulInput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextRecordsTest {
  @Test
  void linesLoseTheirEndsAndNothingElse() throws IOException {
    assertThat(read("a\r\n b \n\nlast")).containsExactly("-=a", "-= b ", "-=", "-=last");
    assertThat(read("")).isEmpty();
  }

  @Test
  void longLinesStayWhole() throws IOException {
    String line = "x".repeat(200_000);

    assertThat(read(line + "\n" + line)).containsExactly("-=" + line, "-=" + line);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"a\nb\n", "a\nb", "a\nb\n\n\n", "a\nb\n  \n", "\uFEFFa\nb\n", "a\r\nb\r\n"})
  void whatEditorsLeaveIsNoRecord(String saved) throws IOException {
    assertThat(read(saved)).containsExactly("-=a", "-=b");
  }

  @Test
  void anEmptyLineAloneIsAnEmptyRecord() throws IOException {
    assertThat(read("\n")).containsExactly("-=");
  }

  @ParameterizedTest
  @CsvSource(
      value = {"k:v|:|k=v", "k::v|::|k=v", "k:v:w|:|k=v:w", ":v|:|=v", "k:|:|k=", "a\tb|\\t|a=b"},
      delimiter = '|')
  void theKeyStandsBeforeTheFirstSeparator(String line, String separator, String record)
      throws IOException {
    assertThat(read(line, "-K", separator)).containsExactly(record);
  }

  @Test
  void aLineWithoutTheSeparatorIsDoubtful() throws IOException {
    assertThatThrownBy(() -> read("a:1\n\nplain\n", "-K", ":"))
        .isInstanceOfSatisfying(DoubtfulInput.class, doubt -> assertThat(doubt.line()).isEqualTo(3))
        .hasMessageContaining("plain");
    assertThat(read("a:1\nplain\n", "-K", ":", "--key-optional")).containsExactly("a=1", "-=plain");
  }

  @Test
  void aTextCanStandForNull() throws IOException {
    assertThat(read("k:NULL\nNULL:v\n", "-K", ":", "--null", "NULL")).containsExactly("k=-", "-=v");
  }

  @Test
  void aCodePageIsRefusedOrNamed() throws IOException {
    byte[] windows = "ok\nGrüße\n".getBytes(StandardCharsets.ISO_8859_1);

    assertThatThrownBy(() -> Reading.records(windows))
        .isInstanceOfSatisfying(
            DoubtfulInput.class, doubt -> assertThat(doubt.remedy()).contains("--encoding"))
        .hasMessageContaining("not UTF-8: \"Gr\\xfc\\xdfe\"");
    assertThat(Reading.text(Reading.records(windows, "--encoding", "cp1252").getLast().value()))
        .isEqualTo("Grüße");
  }

  @Test
  void binaryLinesStayAsTheyAre() throws IOException {
    byte[] bytes = {(byte) 0xff, (byte) 0xfe, 0, 1, '\n', (byte) 0x80, 2};

    assertThat(Reading.records(bytes))
        .extracting(InputRecord::value)
        .containsExactly(new byte[] {(byte) 0xff, (byte) 0xfe, 0, 1}, new byte[] {(byte) 0x80, 2});
    assertThat(Reading.records(new byte[] {(byte) 0xe9}, "--encoding", "binary").getFirst().value())
        .containsExactly(0xe9);
  }

  @Test
  void oldMacLineEndsAreNamed() {
    assertThatThrownBy(() -> read("a\rb\rc")).hasMessageContaining("old Macs");
  }

  @Test
  void optionsThatContradictEachOtherAreRefused() {
    assertThatThrownBy(() -> read("", "-K", ":", "--key-field", "id"))
        .isInstanceOf(CommandFailure.class);
    assertThatThrownBy(() -> read("", "-K", "\\q")).hasMessageContaining("no escape \\q");
  }
}
