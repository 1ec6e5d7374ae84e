package io.millrace.tiering.lead;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.config.LogConfig;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The bounds of `remote.copy.lag.*` and `retention.*`.
class WhenToCopyAndExpireTest {

  private static final LogConfig TIERED =
      LogConfig.of(
          Map.of(
              "remote.storage.enable",
              "true",
              "local.retention.ms",
              "500",
              "local.retention.bytes",
              "5000"));

  @ParameterizedTest
  @CsvSource({
    "0,-1,0,0,true",
    "100,-1,99,4999,false",
    "100,-1,100,0,true",
    "100,-1,0,5000,true",
    "-1,70,499,69,false",
    "-1,70,500,0,true",
    "-1,70,0,70,true",
    "100,70,-5,0,true"
  })
  void eitherLagLetsASegmentBeCopied(
      long lagMs, long lagBytes, long ageMs, long newerBytes, boolean due) {
    LogConfig config =
        TIERED.with("remote.copy.lag.ms", lagMs).with("remote.copy.lag.bytes", lagBytes);

    assertThat(Copies.isDue(config, ageMs, newerBytes)).isEqualTo(due);
  }

  @ParameterizedTest
  @CsvSource({
    "-1,-1,0",
    "-1,251,0",
    "-1,250,10",
    "-1,0,30",
    "900,-1,0",
    "899,-1,10",
    "99,-1,30",
    "500,150,30"
  })
  void onlyTheBeginningExpiresAndTheRetentionIsAlwaysKept(long ms, long bytes, long start) {
    List<Expiry.Span> spans =
        List.of(
            new Expiry.Span(10, 100, 100),
            new Expiry.Span(20, 100, 900),
            new Expiry.Span(30, 100, 50));

    assertThat(
            Expiry.decideStart(
                spans, 350, TIERED.with("retention.ms", ms).with("retention.bytes", bytes), 1_000))
        .isEqualTo(start);
  }
}
