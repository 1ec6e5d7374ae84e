package io.millrace.cli.records;

import static io.millrace.cli.records.Reading.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.toolkit.input.DoubtfulInput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CsvRecordsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "id,name\na,\"x, y\"\nb,\"say \"\"hi\"\"\"\n",
        "\uFEFFid,name\r\na,\"x, y\"\r\nb,\"say \"\"hi\"\"\"\r\n\r\n",
        "id;name\na;x, y\nb;\"say \"\"hi\"\"\"\n",
        "id\tname\na\tx, y\nb\t\"say \"\"hi\"\"\"",
        "id|name\na|x, y\nb|\"say \"\"hi\"\"\"",
        "sep=;\r\nid;name\r\na;x, y\r\nb;\"say \"\"hi\"\"\"\r\n",
        "\"id\",\"name\"\n\"a\",\"x, y\"\n\"b\",\"say \"\"hi\"\"\"\n",
        "id, name \na, \"x, y\"\n\n,\nb, \"say \"\"hi\"\"\"\n,,\n",
        "id,name,\na,\"x, y\",\nb,\"say \"\"hi\"\"\",\n",
        "Orders of 2026\n\nid,name\na,\"x, y\"\nb,\"say \"\"hi\"\"\"\n",
        "Orders of 2026,\n,\nid,name\na,\"x, y\"\nb,\"say \"\"hi\"\"\"\n",
        "id,name\ra,\"x, y\"\rb,\"say \"\"hi\"\"\"\r"
      })
  void tablesAreReadAsSpreadsheetsSaveThem(String saved) throws IOException {
    assertThat(read(saved, "-i", "csv", "--key-field", "id"))
        .containsExactly(
            "a={\"id\":\"a\",\"name\":\"x, y\"}", "b={\"id\":\"b\",\"name\":\"say \\\"hi\\\"\"}");
  }

  @Test
  void cellsStayTheTextThatTheyAre() throws IOException {
    assertThat(read("id;n;day;more\n007;1.234,5;01/02/2026;\n", "-i", "csv"))
        .containsExactly(
            "-={\"id\":\"007\",\"n\":\"1.234,5\",\"day\":\"01/02/2026\",\"more\":\"\"}");
  }

  @Test
  void aCellMayHoldLines() throws IOException {
    assertThat(read("id,text\na,\"1\n👨\"\n", "-i", "csv"))
        .containsExactly("-={\"id\":\"a\",\"text\":\"1\\n👨\"}");
  }

  @ParameterizedTest
  @CsvSource(
      value = {
        "id,name\\na,b\\nc|3|1 cells",
        "id,name\\na,b\\nc,d,e|3|3 cells",
        "id,id\\na,b|1|two columns named id",
        "id,\\na,b\\nc,d|1|column 2 has no name",
        "Details,,Values,\\nid,name,a,b\\n1,x,2,3|1|column 2 has no name",
        "id,text\\n1,\"a\\nb\"\\n\\n2,c,d|5|3 cells",
        "id,a;b\\nx,y;z|1|both ',' and ';'",
        "name\\nSmith, John\\nDoe, Jane|1|the only column",
        "1,tea,2.50\\n2,coffee,3.10|1|the header is missing",
        "1,2,3\\n4,5,6|1|the header is missing",
        "id;name\\n1;Smith;John\\n2;Doe;Jane|1|quote the cells",
        "street and number\\nMain St 1\\nHigh St 2|1|several with ' '",
        "id/item/price\\n1/tea/2,50|1|several with '/'",
        "id item\\n1 tea\\n2 milk|1|several with ' '",
        "id,price\\n1,2,50\\n2,3,10|1|quote the cells",
        "id;item;price\\n1;tea;2,50\\n2;coffee;3,10;large|3|4 cells",
        "id;item;price;note\\n1;tea;2,50\\n2;coffee;3,10|2|3 cells",
        "id;item;price;note\\n1;tea;2,50;\\n2;3,10;large|3|3 cells",
        "id,tags\\nbroken\\n1,a;b\\n2,c;d|2|1 cells",
        "id;name\\na\\nb|2|1 cells",
        "by,me\\nid,name,n\\na,b,1\\nc,d,2|1|remove the lines above"
      },
      delimiter = '|')
  void aRowThatDoesNotFitIsNamed(String saved, long line, String why) {
    assertThatThrownBy(() -> read(saved.replace("\\n", "\n"), "-i", "csv"))
        .isInstanceOfSatisfying(
            DoubtfulInput.class,
            doubt -> {
              assertThat(doubt.message() + "; " + doubt.remedy()).contains(why);
              assertThat(doubt.line()).isEqualTo(line);
            });
  }

  @Test
  void aCharacterThatEndsLikeTheMarkOfInvalidBytesIsText() throws IOException {
    assertThat(read("id,text\na,\uD83C\uDFFF\n", "-i", "csv"))
        .containsExactly("-={\"id\":\"a\",\"text\":\"\uD83C\uDFFF\"}");
  }

  @Test
  void aCodePageIsNamedWithItsRow() {
    byte[] windows = "id,name\na,b\nc,Jürgen\n".getBytes(StandardCharsets.ISO_8859_1);

    assertThatThrownBy(() -> Reading.records(windows, "-i", "csv"))
        .isInstanceOfSatisfying(DoubtfulInput.class, doubt -> assertThat(doubt.line()).isEqualTo(3))
        .hasMessageContaining("not UTF-8");
  }

  @Test
  void aQuoteThatDoesNotEndIsNamed() {
    assertThatThrownBy(() -> read("id,name\na,\"b\nc,d\n", "-i", "csv"))
        .isInstanceOf(DoubtfulInput.class)
        .hasMessageContaining("quote");
  }

  @Test
  void anUnknownColumnIsNamedWithTheKnownOnes() {
    assertThatThrownBy(() -> read("id,name\na,b\n", "-i", "csv", "--key-field", "nr"))
        .hasMessageContaining("no column \"nr\", but id, name");
  }
}
