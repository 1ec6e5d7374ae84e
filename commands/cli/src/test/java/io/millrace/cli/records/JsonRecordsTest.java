package io.millrace.cli.records;

import static io.millrace.cli.records.Reading.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.records.text.InputRecord;
import io.millrace.cli.records.text.RecordReader;
import io.millrace.toolkit.input.DoubtfulInput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonRecordsTest {
  @Test
  void anArrayGivesItsElementsAsTheyAreWritten() throws IOException {
    String array =
        " [ {\"a\":\"],}\\\"\",\"b\":[1, {}]} ,\n{\"a\" : 1}, \"text, [\", 12 , [ ] ,null ]\n";

    assertThat(read(array, "--array"))
        .containsExactly(
            "-={\"a\":\"],}\\\"\",\"b\":[1, {}]}",
            "-={\"a\" : 1}",
            "-=\"text, [\"",
            "-=12",
            "-=[ ]",
            "-=null");
    assertThat(read("[]", "--array")).isEmpty();
    assertThat(read(" [ \n ] ", "-i", "json")).isEmpty();
  }

  @Test
  void withoutABracketArraysAreLines() throws IOException {
    assertThat(read("text\n{\"a\":2}\n", "--array")).containsExactly("-=text", "-={\"a\":2}");
    assertThat(read("[1,2]\n")).containsExactly("-=[1,2]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"id\":\"a\",\"n\":1}\n{\"id\":\"b\"}\n",
        "\uFEFF{\"id\":\"a\",\"n\":1}\r\n\r\n{\"id\":\"b\"}\r\n\r\n",
        "[{\"id\":\"a\",\"n\":1},{\"id\":\"b\"}]",
        "[{\"id\":\"a\",\"n\":1},\n{\"id\":\"b\"},\n]\n"
      })
  void theKeyIsAFieldAndTheRecordStaysWhole(String saved) throws IOException {
    assertThat(read(saved, "--key-field", "id"))
        .containsExactly("a={\"id\":\"a\",\"n\":1}", "b={\"id\":\"b\"}");
  }

  @Test
  void valuesMayGoOverLines() throws IOException {
    assertThat(read("{\n \"id\": 7\n}\n{\n \"id\": null }\n", "--key-field", "id"))
        .containsExactly("7={\n \"id\": 7\n}", "-={\n \"id\": null }");
  }

  @Test
  void onlyAFieldOfTheObjectItselfIsTheKey() throws IOException {
    assertThat(read("{\"deep\":{\"id\":\"no\"},\"id\":-6}", "--key-field", "id"))
        .containsExactly("-6={\"deep\":{\"id\":\"no\"},\"id\":-6}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "text",
        "[1",
        "{\"a\":",
        "{\"a\":1},",
        "{\"a\":NaN}",
        "{\"a\":1}{\"a\":2}",
        "[{\"a\":1}] x",
        "[1]"
      })
  void whatIsNoObjectIsDoubtful(String record) {
    assertThatThrownBy(() -> read(record, "--key-field", "a")).isInstanceOf(DoubtfulInput.class);
  }

  @Test
  void aDamagedLineIsNamedAndTheNextOneRead() throws IOException {
    RecordReader reader =
        Reading.options("-i", "json")
            .read(
                new ByteArrayInputStream(
                    "{\"a\":1}\n{\"a\":\n{\"a\":3}".getBytes(StandardCharsets.UTF_8)),
                _ -> {});

    assertThat(reader.next()).isNotNull();
    assertThatThrownBy(reader::next)
        .isInstanceOfSatisfying(
            DoubtfulInput.class, doubt -> assertThat(doubt.line()).isEqualTo(2));
    assertThat(reader.next()).extracting(InputRecord::line).isEqualTo(3L);
    assertThat(reader.next()).isNull();
  }

  @Test
  void aFieldThatNoRecordHasIsNamedWithThoseThatItHas() throws IOException {
    RecordReader reader =
        Reading.options("--key-field", "orgin")
            .read(
                new ByteArrayInputStream("{\"origin\":1}".getBytes(StandardCharsets.UTF_8)),
                _ -> {});
    reader.next();

    assertThat(reader.unmet()).hasMessageContaining("orgin").hasMessageContaining("origin");
  }

  @Test
  void aMissingElementIsNoRecord() {
    assertThatThrownBy(() -> Reading.read("[1,,2]", "-i", "json"))
        .hasMessageContaining("an element of the array is missing");
  }
}
