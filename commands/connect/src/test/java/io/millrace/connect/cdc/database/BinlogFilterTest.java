package io.millrace.connect.cdc.database;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BinlogFilterTest {
  @ParameterizedTest
  @CsvSource({
    "'', '', none",
    "'shop2,workshop', '', error binlog_do_db",
    "'a,shop', shop, warning binlog_do_db",
    "'', 'shop,a', error binlog_ignore_db",
    "'', workshop, warning binlog_ignore_db"
  })
  void followsTheRulesOfTheServer(String included, String ignored, String expected) {
    assertThat(
            new BinlogFilter(included, ignored)
                .check("shop")
                .map(it -> it.severity() + " " + it.check())
                .orElse("none"))
        .isEqualTo(expected);
  }
}
