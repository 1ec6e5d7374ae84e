package io.millrace.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.link.LinkProblem;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkHealthTest {
  private static LinkStatus link(LinkState state, @Nullable Long rpoMs, LinkProblem... problems) {
    var topic = new LinkStatus.LinkedTopicStatus("payroll", 1, null, null, rpoMs, List.of());
    return new LinkStatus(
        LinkSpec.of("dr", "eu", List.of()),
        "id",
        state,
        0,
        0,
        state.acceptsWrites(),
        0L,
        rpoMs,
        LinkStatus.PER_PARTITION,
        null,
        LinkProblem.texts(List.of(problems)),
        LinkProblem.kinds(Stream.of(problems)),
        List.of(),
        List.of(topic),
        List.of(),
        List.of());
  }

  @ParameterizedTest
  @CsvSource({
    "MIRRORING,60000,",
    "MIRRORING,60001,LINK_LAGGING",
    "MIRRORING,,LINK_LAGGING",
    "PAUSED,1,LINK_PAUSED",
    "FENCED,,LINK_SWITCHING",
    "FAILED_OVER,,LINK_UNHEALED",
    "PRIMARY,,"
  })
  void judgesStateAndRpo(LinkState state, @Nullable Long rpoMs, @Nullable ProblemKind expected) {
    assertThat(LinkHealth.problems(link(state, rpoMs)))
        .extracting(Problem::kind)
        .isEqualTo(Stream.ofNullable(expected).toList());
  }

  @Test
  void aFailureThatStopsTheCopyIsAnErrorButAllowsRestarts() {
    assertThat(
            LinkHealth.problems(
                link(LinkState.MIRRORING, 60_001L, LinkProblem.other("unreachable"))))
        .map(Problem::kind)
        .anyMatch(ProblemKind::isError)
        .noneMatch(ProblemKind::blocksRestart);
  }

  @Test
  void twoPrimariesAreAnErrorEvenIfTheTextIsWithheld() {
    var withheld = new LinkProblem(LinkProblem.Kind.TWO_PRIMARIES, "(withheld)");

    assertThat(LinkHealth.problems(link(LinkState.PRIMARY, null, withheld)))
        .map(Problem::kind)
        .contains(ProblemKind.LINK_BROKEN);
  }

  @Test
  void namesNoTopic() {
    assertThat(
            LinkHealth.problems(
                link(LinkState.MIRRORING, 1L, LinkProblem.other("payroll-0 fails"))))
        .extracting(Problem::text)
        .containsExactly("link dr reports 1 error");
  }

  @Test
  void anUnknownRpoStaysNullInJson() {
    assertThat(ApiJson.toMap(link(LinkState.MIRRORING, null))).containsEntry("rpo_ms", null);
  }
}
