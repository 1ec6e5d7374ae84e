package io.millrace.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.cli.records.text.InputRecord;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tables from other locales and programs. In the cases, `/` ends a line.
class CsvDialectsTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final List<String> notes = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(strings = {";", "\t", "|", ":", "^", "~", "\u001f", "；"})
  void decimalCommasAreNoDelimiter(String delimiter) throws IOException {
    String table = "id;item;price;note\n1;thé;2,50;\n2;coffee;3,10;large\n".replace(";", delimiter);
    for (String declaration : List.of("", "sep=" + delimiter + "\n")) {
      for (String lineEnd : List.of("\n", "\r\n", "\r")) {
        for (String mark : List.of("", "\uFEFF")) {
          assertThat(read((mark + declaration + table).replace("\n", lineEnd).getBytes(UTF_8)))
              .isEqualTo("id=1 item=thé price=2,50 note=/id=2 item=coffee price=3,10 note=large");
        }
      }
    }
    assertThat(notes).noneMatch(note -> note.contains("skipped"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      quoteCharacter = '`',
      textBlock =
          """
          item;price, EUR/tea;2,50                  => item=tea price, EUR=2,50
          name;size (w,h,d)/box;"1,2,3"             => name=box size (w,h,d)=1,2,3
          price/2,50/3/4,10                         => price=2,50/price=3/price=4,10
          x,y/1,2/3,4                               => x=1 y=2/x=3 y=4
          id,tags/1,a;b;c/2,d;e;f                   => id=1 tags=a;b;c/id=2 tags=d;e;f
          id,"a;b"/1,"x;y"                          => id=1 a;b=x;y
          id;name/1;Smith, John/2;Doe, Jane         => id=1 name=Smith, John/id=2 name=Doe, Jane
          id,a:b/1,10:30                            => id=1 a:b=10:30
          full name/John Smith                      => full name=John Smith
          `id\ta\tb/1\t\tx/\t\ty`                   => id=1 a= b=x/id= a= b=y
          ;id;;item;/;1;;tea;                       => id=1 item=tea
          region;2025;2026/north;1;2                => region=north 2025=1 2026=2
          10,20,30/5,2,7                            => 10=5 20=2 30=7
          2026-01-01;2026-01-02/1;2,5               => 2026-01-01=1 2026-01-02=2,5
          item;bottle 0,5 l;n/tea;2,50;1            => item=tea bottle 0,5 l=2,50 n=1
          `# items,time: start/a,b`                 => # items=a time: start=b
          time (hh:mm)/10:30/11:45                  => time (hh:mm)=10:30/time (hh:mm)=11:45
          order #/A#1/A#2                           => order #=A#1/order #=A#2
          "sep=;"/id;item/1;tea                     => id=1 item=tea
          """)
  void theHeaderDecidesTheDelimiter(String table, String records) throws IOException {
    assertThat(read(table)).isEqualTo(records);
    assertThat(notes).noneMatch(note -> note.contains("skipped"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      quoteCharacter = '`',
      textBlock =
          """
          ,item,n/1,tea,5/2,green tea,7                            => pandas
          ;item;n/1;tea;5/2;green tea;7                            => pandas with semicolons
          "","item","n"/"1","tea",5/"2","green tea",7              => write.csv
          "";"item";"n"/"1";"tea";5/"2";"green tea";7              => write.csv2
          "item" "n"/"1" "tea" 5/"2" "green tea" 7                 => write.table
          "item","n"/"1","tea",5/"2","green tea",7                 => write.table with commas
          `item\tn/1\ttea\t5/2\tgreen tea\t7`                      => write.table without quotes
          """)
  void theFirstColumnMayLackAName(String table, String writer) throws IOException {
    assertThat(read(table))
        .as(writer)
        .isEqualTo("column1=1 item=tea n=5/column1=2 item=green tea n=7");
    assertThat(notes).containsExactly("line 1: the columns are \"column1\", \"item\", \"n\"");
  }

  @Test
  void aSingleSeriesIsNoTitle() throws IOException {
    assertThat(read(",price/0,2.5/1,3.1")).isEqualTo("column1=0 price=2.5/column1=1 price=3.1");
    assertThat(read("\"x\"/\"1\" 2.5/\"2\" 3.1")).isEqualTo("column1=1 x=2.5/column1=2 x=3.1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Orders/",
        "Orders, 2026/",
        "Orders, 2026/Berlin, Germany//",
        "Orders;;/",
        ";Orders;/;;/",
        "# Exported: 2026-01-02/# Source: a;b;c/",
        "Account;4711/Balance;1,50//"
      })
  void eachLineAboveTheHeaderIsReported(String preamble) throws IOException {
    assertThat(read(preamble + "id;item;price/1;tea;2,50/2;coffee;3,10"))
        .isEqualTo("id=1 item=tea price=2,50/id=2 item=coffee price=3,10");
    List<String> lines = List.of(preamble.split("/"));
    assertThat(notes.subList(0, notes.size() - 1))
        .containsExactlyElementsOf(
            IntStream.range(0, lines.size())
                .filter(i -> !lines.get(i).equals(";;"))
                .mapToObj(i ->
                    "line %d: skipped, because it precedes the header: %s"
                        .formatted(i + 1, lines.get(i)))
                .toList());
  }

  @Test
  void aTitleWithACommaMayPrecedeQuotedCells() throws IOException {
    assertThat(read("Orders, 2026/\"id\";\"item\"/\"1\";\"tea\"")).isEqualTo("id=1 item=tea");
  }

  @Test
  void columnsThatMayBeOneWithDecimalCommasAreReported() throws IOException {
    assertThat(read("x, y/2,50/3,10")).isEqualTo("x=2 y=50/x=3 y=10");
    assertThat(notes).containsExactly("line 1: the columns are \"x\", \"y\"");
  }

  @Test
  void aRepeatedHeaderIsReported() throws IOException {
    assertThat(read("id,n/a,1/\uFEFFid,n/b,2")).isEqualTo("id=a n=1/id=b n=2");
    assertThat(notes).containsExactly("line 3: skipped, because it repeats the header");
  }

  @Test
  void aRowMayEndWhereTheValuesOfACompleteOneDo() throws IOException {
    assertThat(read("id;price;note/1;2,50;/2;3,10")).endsWith("/id=2 price=3,10 note=");
    assertThat(notes).singleElement().asString().startsWith("line 3: the row ends early");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16", "x-UTF-16LE-BOM", "windows-1252"})
  void theHeaderIsFoundBelowALongTitleInAnyEncoding(String encoding) throws IOException {
    String table = "Orders, é".repeat(2_000) + "\r\n\r\nid\tprice\r\né\t2,50\r\n";
    String declared = encoding.contains("16") ? "UTF-8" : encoding;

    assertThat(read(table.getBytes(Charset.forName(encoding)), "--encoding", declared))
        .isEqualTo("id=é price=2,50");
  }

  @Test
  void aTableMayBeLongerThanItsSample() throws IOException {
    assertThat(read("id;text/" + "1;\"a/b\"/".repeat(20_000)).split("/")).hasSize(20_000);
  }

  private String read(String table) throws IOException {
    return read(table.replace('/', '\n').getBytes(UTF_8));
  }

  /// The records, each as `NAME=VALUE ...`.
  private String read(byte[] table, String... more) throws IOException {
    List<String> options = new ArrayList<>(List.of("-i", "csv"));
    options.addAll(List.of(more));
    List<String> records = new ArrayList<>();
    for (InputRecord record : Reading.records(table, notes::add, options.toArray(String[]::new))) {
      JsonNode row = JSON.readTree(record.value());
      records.add(
          row.propertyStream()
              .map(cell -> cell.getKey() + "=" + cell.getValue().asText())
              .collect(Collectors.joining(" ")));
    }
    return String.join("/", records);
  }
}
