package io.millrace.console.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.group.GroupSnapshot;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.junit.jupiter.api.Test;

class ProgressTest {

  private static final GroupSnapshot GROUP =
      new GroupSnapshot(
          "billing", GroupType.CLASSIC, GroupState.STABLE, "range", List.of(), Map.of());

  private static Progress afterALookEachMinute(long... lags) {
    Progress progress = new Progress();
    for (int i = 0; i < lags.length; i++) {
      progress.look((i + 1) * 61_000L, GROUP, lags[i]);
    }
    return progress;
  }

  @Test
  void oneLookShowsNoTrend() {
    assertThat(afterALookEachMinute(1_000).isCatchingUp()).isFalse();
    assertThat(afterALookEachMinute(1_000).isFalling()).isFalse();
  }

  @Test
  void onlyAGroupWithLessLagCatchesUp() {
    assertThat(afterALookEachMinute(1_000, 900).isCatchingUp()).isTrue();
    assertThat(afterALookEachMinute(1_000, 1_010).isCatchingUp()).isFalse();
  }

  @Test
  void aLagFallsBehindByOneLargeStepOrTwoSmallOnes() {
    assertThat(afterALookEachMinute(1_000, 1_200).isFalling()).isTrue();
    assertThat(afterALookEachMinute(1_000, 1_010).isFalling()).isFalse();
    assertThat(afterALookEachMinute(1_000, 1_010, 1_020).isFalling()).isTrue();
  }
}
