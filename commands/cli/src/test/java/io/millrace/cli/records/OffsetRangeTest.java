package io.millrace.cli.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.records.OffsetRange.Mark;
import io.millrace.toolkit.CommandFailure;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OffsetRangeTest {
  private static final ZonedDateTime NOW =
      ZonedDateTime.of(2026, 12, 21, 12, 0, 0, 0, ZoneId.of("Europe/Prague"));

  @ParameterizedTest
  @CsvSource(
      nullValues = "-",
      value = {
        "beginning,AfterBeginning[records=0],-",
        "earliest,AfterBeginning[records=0],-",
        "end,BeforeEnd[records=0],-",
        "-5,BeforeEnd[records=5],-",
        "+5,AfterBeginning[records=5],-",
        "7,Exact[offset=7],-",
        "7:,Exact[offset=7],-",
        ":end,AfterBeginning[records=0],BeforeEnd[records=0]",
        "7:9,Exact[offset=7],Exact[offset=9]"
      })
  void placesAreThoseOfKcatAndRpk(String text, String from, String until) {
    OffsetRange range = OffsetRange.parse(text, NOW);

    assertThat(range.from()).hasToString(from);
    assertThat(range.until() == null ? null : range.until().toString()).isEqualTo(until);
  }

  @ParameterizedTest
  @CsvSource(
      nullValues = "-",
      value = {
        "@2026-12-21T10:00,2026-12-21T09:00:00Z,-",
        "@2026-12-21 10:00:30,2026-12-21T09:00:30Z,-",
        "@2026-12-21T10:00Z,2026-12-21T10:00:00Z,-",
        "@2026-12-21T10:00+05:00,2026-12-21T05:00:00Z,-",
        "@2026-12-20,2026-12-19T23:00:00Z,-",
        "@10:00,2026-12-21T09:00:00Z,-",
        "@1700000000000,2023-11-14T22:13:20Z,-",
        "s@1700000000,2023-11-14T22:13:20Z,-",
        "@-1h30m,2026-12-21T09:30:00Z,-",
        "-2h,2026-12-21T09:00:00Z,-",
        "@2026-12-21T10:00:2026-12-21T11:00,2026-12-21T09:00:00Z,2026-12-21T10:00:00Z",
        "@-2h:-1h,2026-12-21T09:00:00Z,2026-12-21T10:00:00Z"
      })
  void timesAreThoseOfThisMachine(String text, String from, String until) {
    OffsetRange range = OffsetRange.parse(text, NOW);

    assertThat(range.from()).isEqualTo(at(from));
    assertThat(range.until()).isEqualTo(until == null ? null : at(until));
  }

  @Test
  void anEndIsATimeOrAnOffset() {
    assertThat(OffsetRange.until("11:00", NOW)).isEqualTo(at("2026-12-21T10:00:00Z"));
    assertThat(OffsetRange.until("12", NOW)).isEqualTo(new Mark.Exact(12));
  }

  @ParameterizedTest
  @ValueSource(strings = {"tomorow", "", "1:x", "@", "@01/02/2026", "--2", "1.5"})
  void whatIsNoPlaceIsRefused(String text) {
    assertThatThrownBy(() -> OffsetRange.parse(text, NOW))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining("not a valid position");
  }

  private static Mark at(String instant) {
    return new Mark.At(Instant.parse(instant).toEpochMilli());
  }
}
