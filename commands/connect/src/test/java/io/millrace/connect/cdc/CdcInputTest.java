package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.cdc.database.DatabaseUrl;
import io.millrace.connect.cdc.database.Table;
import io.millrace.toolkit.CommandFailure;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CdcInputTest {
  private final TableSelector selector =
      new TableSelector(
          List.of(
              table("public", "orders"),
              table("public", "Orders"),
              table("public", "Order Items"),
              table("public", "Order_Items"),
              table("public", "a,\"b\""),
              table("public", "stock"),
              table("My Schema", "stock")));

  private static Table table(String schema, String name) {
    return new Table(schema, name, 0);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          orders                      | [public.orders]
          Orders, order items         | [public.Orders, public.Order Items]
          public."Order Items",orders | [public.Order Items, public.orders]
          a,"b"                       | [public.a,"b"]
          orders,`a,"b"`,orders       | [public.orders, public.a,"b"]
          My Schema.*                 | [My Schema.stock]
          """)
  void selectsTablesAsUsersWriteThem(String argument, String expected) {
    assertThat(selector.select(List.of(argument))).hasToString(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "stock, ambiguous",
    "ORDERS, ambiguous",
    "order.*, not found",
    "public.*, share one topic",
    "'', empty"
  })
  void rejectsAnUnclearSelection(String argument, String message) {
    assertThatThrownBy(() -> selector.select(List.of(argument))).hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource({"delete, none", "compact, t", "'delete,compact', t"})
  void skipsTruncateOnlyForCompactedTopics(String policy, String skipped) {
    var config = new TreeMap<>(Map.of("topic.creation.default.cleanup.policy", policy));
    DebeziumConfig.captureTruncate(config);
    assertThat(config).containsEntry("skipped.operations", skipped);
  }

  @Test
  void theWorkerGetsAbsolutePathsAndNoTrustStorePassword() {
    var config =
        DatabaseUrl.parse("mariadb://a@db/x?trustStore=ca.p12&trustStorePassword=p")
            .connectorProperties();
    assertThat(config)
        .containsEntry("database.ssl.truststore", Path.of("ca.p12").toAbsolutePath().toString());
    assertThat(DebeziumConfig.secrets(config)).containsOnlyKeys("database.ssl.truststore.password");
  }

  @Test
  void translatesTheParametersOfOtherDrivers() {
    assertThat(
            DatabaseUrl.parse("mysql://a@db/x?ssl-mode=VERIFY_IDENTITY&charset=utf8").parameters())
        .isEqualTo(Map.of("sslMode", "verify-full"));
    assertThat(DatabaseUrl.parse("postgres://a@db/x?channel_binding=require").connectorProperties())
        .containsEntry("driver.channelBinding", "require");
  }

  @ParameterizedTest
  @CsvSource({
    "oracle://a@db/x, scheme oracle",
    "postgres://a@db/x?sslcrl=f, parameter sslcrl",
    "mysql://a@db, no database",
    "mysql://a@db:x/y, host or port"
  })
  void namesTheInvalidPartOfAUrl(String url, String message) {
    assertThatThrownBy(() -> DatabaseUrl.parse(url)).hasMessageContaining(message);
  }

  @Test
  void aPatternMatchesOnlyItsTable() {
    for (Table table : selector.catalog()) {
      var pattern = Pattern.compile(table.pattern(), Pattern.CASE_INSENSITIVE);
      assertThat(table.pattern()).doesNotContain(",", " ");
      assertThat(selector.catalog())
          .filteredOn(each -> pattern.matcher(each.toString()).matches())
          .containsExactly(table);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "postgres://app:p%40s+s%2F@db_1/shop?sslmode=require",
        "postgresql://app:p@s+s/@db_1:5432/shop",
        "postgresql+psycopg://app:p@s+s/@db_1/shop?schema=public&channel_binding=require",
        "jdbc:postgresql://db_1/shop?user=app&password=p%40s+s/"
      })
  void parsesUrlsAndRestoresThemFromAConnector(String text) {
    DatabaseUrl url = DatabaseUrl.parse(text);
    assertThat(url).hasToString("postgresql://app@db_1:5432/shop");
    assertThat(url.password()).isEqualTo("p@s+s/");
    assertThat(DatabaseUrl.ofConnector(url.connectorProperties())).contains(url.withPassword(""));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "oracle://a:hunter2@db/x",
        "mariadb://a:hunter2@db",
        "mariadb://a:hunter2%@db/x",
        "mariadb://a:hunter2@db:99999/x",
        "mariadb://a@db/x?pwd=hunter2"
      })
  void errorsDoNotShowThePassword(String text) {
    assertThatThrownBy(() -> DatabaseUrl.parse(text))
        .isInstanceOf(CommandFailure.class)
        .hasMessageNotContaining("hunter2");
  }
}
