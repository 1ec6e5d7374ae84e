package io.millrace.cli.top;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.health.Diagnosis;
import io.millrace.admin.health.Problem;
import io.millrace.admin.health.ProblemKind;
import io.millrace.admin.report.ClientUsage;
import io.millrace.runtime.ClientCounts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class PageTest {
  private static final Diagnosis FINE =
      new Diagnosis(9, Set.of(), Set.of(), List.of(), List.of(), List.of());

  private final View view = new View();

  @Test
  void aPlainPageHasAllPartsTheBusiestTopicAndTheSlowestGroupFirst() {
    List<String> lines = Page.plain("b:9092", figures(FINE));

    assertThat(lines.getFirst()).startsWith("b:9092  ").endsWith("  1.3k records/s  60.5 kB/s in");
    assertThat(lines.subList(1, lines.size()))
        .containsExactly(
            "healthy: all 9 partitions can be written and read",
            "",
            "BROKERS 1↓                records/s      in/s     leads  answers in      data   disk  "
                + "   state",
            "1 b:9092                       1.3k   60.5 kB         9      0.4 ms    5.0 MB   71 %  "
                + "    open",
            "",
            "TOPICS 2                 records/s↓      in/s     out/s   growth/s      size "
                + " partitions",
            "orders                         1.3k   60.0 kB  120.0 kB    -1.0 MB    4.0 MB          "
                + " 6",
            "audit                             3     500 B         -      500 B         -          "
                + " 3",
            "",
            "GROUPS 2                    behind↓   in time   reads/s  members                state",
            "shipping                      2.0M+     3 min       2.5        2               Stable",
            "billing                           0       0 s      1.2k        1              "
                + " Stable");
  }

  @Test
  void everySizeIsFilledAndNeverLeft() {
    for (int width : new int[] {1, 7, 30, 80, 300}) {
      for (int height : new int[] {1, 2, 5, 15, 16, 24, 90}) {
        List<String> lines =
            new Page(width, height, Page.Look.PLAIN).lines("b:9092", figures(FINE), view, "");
        assertThat(lines).hasSize(height);
        assertThat(lines).allMatch(line -> Cells.width(line) <= width);
      }
    }
  }

  @Test
  void whatIsWrongComesFirstAndInColourOnlyWhereThatIsWanted() {
    var partition = new TopicPartition("orders", 3);
    Diagnosis ill =
        new Diagnosis(
            9,
            Set.of(partition),
            Set.of(),
            List.of(
                new Problem(
                    ProblemKind.LEADER_SILENT,
                    "broker 2 is gone",
                    "start it",
                    List.of(partition),
                    List.of(2),
                    List.of(),
                    List.of())),
            List.of(),
            List.of());
    List<String> plain = new Page(80, 24, Page.Look.BOLD).lines("b", figures(ill), view, "");
    List<String> coloured = new Page(80, 24, Page.Look.COLOURED).lines("b", figures(ill), view, "");

    assertThat(plain.get(1)).contains("NOT healthy: of 9 partitions, 1 cannot be written");
    assertThat(plain.toString()).contains("broker 2 is gone").doesNotContain("\033[1;31m");
    assertThat(coloured.get(1)).startsWith("\033[1;31mNOT healthy");
  }

  @Test
  void aLookThatFailsIsToldAboveTheLastFigures() {
    List<String> lines =
        new Page(80, 24, Page.Look.PLAIN).lines("b", figures(FINE), view, "quorum: timed out");

    assertThat(lines.get(1)).isEqualTo("NOT healthy: quorum: timed out");
    assertThat(lines.toString()).contains("shipping");
  }

  @Test
  void namesCannotCommandTheTerminal() {
    var group = new Figures.Group("a\033[2J\r\n\u009bb", "Stable", 1, 5, true, 9, 1);
    Figures figures = with(figures(FINE), List.of(group));

    for (List<String> page :
        List.of(
            Page.plain("b", figures),
            new Page(100, 30, Page.Look.PLAIN).lines("b", figures, view, ""))) {
      assertThat(page).anyMatch(line -> line.startsWith("a\\x1b[2J\\x0d\\n\\u009bb "));
      assertThat(String.join("", page)).doesNotContain("\033", "\r", "\n", "\u009b");
    }
  }

  @Test
  void keysChooseSortFilterAndScroll() {
    List<Figures.Group> many = new ArrayList<>();
    IntStream.range(0, 50)
        .forEach(
            i -> many.add(new Figures.Group("g" + (100 + i), "Stable", 1, 1_000 - i, true, i, 0)));
    Figures figures = with(figures(FINE), many);

    view.type("3");
    assertThat(names(figures)).startsWith("g100", "g101");
    view.type("\033[B\033[B");
    assertThat(names(figures)).startsWith("g102");
    view.type("s");
    assertThat(names(figures)).as("by time").startsWith("g149");
    view.type("/G12x\b\r");
    assertThat(names(figures)).hasSize(10).startsWith("g129");
    assertThat(view.typing()).isFalse();
    view.type("\033");
    assertThat(names(figures)).startsWith("g149");
    view.type("\033[D");
    assertThat(view.isChosen(Part.TOPICS)).isTrue();
    view.type("/q");
    assertThat(view.ended()).as("a letter of the filter").isFalse();
    view.type("\rq");
    assertThat(view.ended()).isTrue();
  }

  private List<String> names(Figures figures) {
    return new Page(80, 24, Page.Look.PLAIN)
        .lines("b", figures, view, "").stream()
            .filter(line -> line.startsWith("g1"))
            .map(line -> line.substring(0, 4))
            .toList();
  }

  @Test
  void wideLettersTakeTwoCells() {
    assertThat(Cells.fit("注文", 6, false)).isEqualTo("注文  ");
    assertThat(Cells.cut("注文の流れ", 6)).isEqualTo("注文…");
  }

  @Test
  void anIncompleteTableIsMarked() {
    var client =
        new ClientUsage(
            "User:a",
            "web",
            "",
            List.of(),
            List.of(),
            1,
            ClientCounts.ZERO,
            ClientCounts.ZERO,
            Map.of());
    for (boolean allGroups : List.of(true, false)) {
      var figures =
          new Figures(
              Instant.EPOCH,
              FINE,
              List.of(),
              List.of(),
              List.of(),
              0,
              allGroups,
              List.of(client),
              !allGroups);

      assertThat(String.join("\n", Page.plain("b:9092", figures)))
          .contains(allGroups ? "GROUPS 0 " : "GROUPS 0+", allGroups ? "CLIENTS 1+" : "CLIENTS 1 ");
    }
  }

  private static Figures with(Figures figures, List<Figures.Group> groups) {
    return new Figures(
        figures.at(),
        figures.diagnosis(),
        figures.brokers(),
        figures.topics(),
        groups,
        0,
        true,
        List.of(),
        true);
  }

  private static Figures figures(Diagnosis diagnosis) {
    return new Figures(
        Instant.parse("2026-01-02T03:04:05Z"),
        diagnosis,
        List.of(new Figures.Broker(1, "b:9092", "open", 9, 1_253, 60_500, 5_000_000, 71, 0.42)),
        List.of(
            new Figures.Topic("audit", 3, 3, 500, Double.NaN, 500, Double.NaN),
            new Figures.Topic("orders", 6, 1_250, 60_000, 120_000, -1_000_000, 4_000_000)),
        List.of(
            new Figures.Group("billing", "Stable", 1, 0, true, 0, 1_234),
            new Figures.Group("shipping", "Stable", 2, 2_000_000, false, 200_000, 2.5)),
        0,
        true,
        List.of(),
        true);
  }
}
