package io.millrace.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Workload;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MinimumContentTest {

  private static final Scenario FULL = Scenario.DEFAULT;

  @Test
  void aRunThatDidTooLittleFails() {
    assertThatCode(() -> new MinimumContent(FULL).check(200, 100, 15, 5))
        .doesNotThrowAnyException();
    assertThatThrownBy(() -> new MinimumContent(FULL).check(199, 100, 15, 5))
        .isInstanceOf(InvariantBroken.class)
        .hasMessage(
            "MinimumContent: 199 produce requests, where 200 are due: some partition had no leader"
                + " in 0 % of the time, and no node ran in 0 %");
    assertThatThrownBy(() -> new MinimumContent(FULL).check(200, 99, 15, 5))
        .hasMessageContaining("fetch");
    assertThatThrownBy(() -> new MinimumContent(FULL).check(200, 100, 15, 4))
        .hasMessageContaining("fault");
  }

  @Test
  void onlyTimeWithoutAnyNodeExcusesClients() {
    MinimumContent content = new MinimumContent(FULL);
    content.look(true, false);
    content.look(false, true);

    assertThatCode(() -> content.check(100, 50, 15, 5)).doesNotThrowAnyException();
    assertThatThrownBy(() -> content.check(100, 49, 15, 5))
        .hasMessageContaining("49 fetch requests, where 50 are due")
        .hasMessageContaining("no node ran in 50 %");
  }

  @Test
  void whatWasLeftOutOnPurposeIsNotMissed() {
    Scenario calm = FULL.withFaults(EnumSet.noneOf(FaultKind.class));
    Scenario shrunk = FULL.withoutFaults(Set.of(1));
    Scenario oneClient = FULL.withWorkloads(EnumSet.of(Workload.READER));
    assertThatCode(() -> new MinimumContent(calm).check(200, 100, 15, 0))
        .doesNotThrowAnyException();
    Scenario once = FULL.withFaults(EnumSet.of(FaultKind.DISK_LOSS, FaultKind.UPGRADE));
    assertThatCode(() -> new MinimumContent(once).check(200, 100, 15, 1))
        .doesNotThrowAnyException();
    assertThatCode(() -> new MinimumContent(shrunk).check(0, 0, 15, 0)).doesNotThrowAnyException();
    assertThatCode(() -> new MinimumContent(oneClient).check(0, 0, 15, 0))
        .doesNotThrowAnyException();
  }

  @Test
  void whatALoneNodeNeverSurvivesIsNotDrawn() {
    Scenario lone = FULL.withNodes(1);
    assertThat(lone.possibleFaults())
        .doesNotContain(FaultKind.DISK_ERROR, FaultKind.DISK_FULL)
        .contains(FaultKind.KILL, FaultKind.POWER, FaultKind.BLACKOUT);
  }
}
