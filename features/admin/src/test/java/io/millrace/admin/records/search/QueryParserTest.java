package io.millrace.admin.records.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.records.read.StoredBytes;
import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.view.KeyQuery;
import io.millrace.admin.records.view.TopicView;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QueryParserTest {

  private static final StoredRecord ORDER =
      new StoredRecord(
          3,
          17,
          0,
          false,
          false,
          StoredBytes.of("new york"),
          StoredBytes.of(
              "{\"id\":9007199254740993,\"a\":{\"b\":[{\"c\":\"x=1\"}]},\"city\":\"Z\\u00fcrich\"}"),
          List.of(new StoredRecord.Header("trace", StoredBytes.of("7f3a"))),
          true);

  private static boolean finds(String text) throws CallFailure {
    return QueryParser.parse(text).matches(ORDER, TopicView.plain("orders"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "NEW 7F3A",
        "\"new york\"",
        "\"new yo",
        "\"id\":9007199254740993",
        "key:\"new york\"",
        "id=9007199254740993.0",
        "id>9007199254740992 id<=9007199254740993",
        "a.b.c=\"x=1\"",
        "a.b.c!=y",
        "h:trace=7f3a h:trace",
        "zürich",
        "city=Zürich",
        "id > 60",
        "id> 60 id >60 AND city == Zürich",
        "id = 9,007,199,254,740,993",
        "h:trace = 7f3a",
        "key: \"new york\"",
        "boston OR york",
        "boston id<5 OR p:3 o:17",
        "(boston OR key:\"new york\") id>5",
        "(city~^(Bern|Z.rich)$) OR boston",
        "/NEW y\\w+/i",
        "key~^new",
        "(york)",
        "(city='Zürich') key:'new york' h:trace='7f3a'",
        "boston NOT FOUND OR york",
        "(city=Zürich AND id>60)",
        "((id>60) and(city=Zürich))",
        "boston or york && id>5",
        "key:0x6e657720796f726b",
        "h:trace ~ /^\\df/"
      })
  void findsWhatIsThere(String text) throws CallFailure {
    assertThat(finds(text)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\"york new\"",
        "key:new",
        "id=9007199254740992",
        "id>9007199254740993",
        "h:trace=7f",
        "c=1",
        "id < 60",
        "boston OR paris",
        "(york OR boston) id<5",
        "p:2 york OR o:18 york",
        "\"boston OR york\"",
        "\"(york)\"",
        "(york and boston)",
        "key:0x6e6577",
        "/NEW/",
        "\"/new/\"",
        "key~^york"
      })
  void findsNothingElse(String text) throws CallFailure {
    assertThat(finds(text)).isFalse();
  }

  @Test
  void saysWhatCannotBeMeant() {
    for (String text :
        List.of(
            "p:x",
            "o:1,2",
            "a OR",
            "id>5 AND NOT city=Bern",
            "not key:a",
            "NOT (a OR b)",
            "()",
            "a ()",
            "OR a",
            "/(/",
            "a~((a{999}){999}){999}",
            "/.{600}/ /.{600}/",
            "(".repeat(3_000) + "a OR b",
            "o:-5",
            "o:1-x",
            "p:99999999999999999999",
            "x".repeat(5_000))) {
      assertThatThrownBy(() -> QueryParser.parse(text)).as(text).isInstanceOf(CallFailure.class);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        " ",
        "a b ",
        "\"",
        "a\\",
        "\"a\" b",
        "OR",
        "(a)",
        "'a'",
        "0x00",
        "\u0000\u00ff",
        "\u00ff",
        "a\nb",
        "{\"a\": 1}"
      })
  void theQueryOfAKeyFindsThatKey(String bytes) throws CallFailure {
    byte[] key = bytes.getBytes(StandardCharsets.ISO_8859_1);
    var record =
        new StoredRecord(
            0, 0, 0, false, false, StoredBytes.of(key), StoredBytes.NULL, List.of(), true);
    String query = KeyQuery.of(key);

    assertThat(QueryParser.parse(query).matches(record, TopicView.plain("orders")))
        .as(query)
        .isTrue();
    assertThat(finds(query)).isFalse();
  }

  @Test
  void readsOffsetsAsDisplayed() throws CallFailure {
    assertThat(QueryParser.parse("o:5,531")).isEqualTo(QueryParser.parse("o:5531"));
    assertThat(QueryParser.parse("o: 1,000 - 2,000 OR o:5,531"))
        .extracting(Query::firstOffset, Query::lastOffset)
        .containsExactly(1_000L, 5_531L);
  }
}
