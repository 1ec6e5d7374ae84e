package io.millrace.demo.failover;

import io.millrace.admin.plot.Html;
import io.millrace.admin.plot.Page;
import io.millrace.admin.plot.TimePlot;
import io.millrace.demo.Timeline;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/// The story as a page: throughput and latency over time, and what happened to the nodes.
public final class DemoPage {
  private DemoPage() {}

  /// @param account what became of the orders, in a sentence
  /// @param good whether that is as it should be
  public static Page of(
      String account, boolean good, List<Story.Outcome> outcomes, Timeline timeline) {
    var page = new Page("Orders flow while nodes die").lead(account, good);
    page.section("Orders acknowledged a second").plot(timeline.throughput());
    page.section("Milliseconds until the slowest order was acknowledged").plot(timeline.latency());
    page.note(
        "Each step upwards is ten times as long. Where the line is broken, no order was"
            + " acknowledged.");
    page.section("What happened").table(1, List.of("", "second"), marks(timeline.marks()));
    List<String> head = new ArrayList<>(List.of("longest gap, ms"));
    IntStream.range(0, DemoTopic.PARTITIONS).forEach(i -> head.add("partition " + i));
    page.section("Scenes").table(1, head, outcomes.stream().map(DemoPage::scene).toList());
    return page;
  }

  private static List<List<Html>> marks(List<TimePlot.Mark> marks) {
    return IntStream.range(0, marks.size())
        .mapToObj(i ->
            List.of(
                Html.text(i + 1 + "  " + marks.get(i).text()),
                Html.text(String.format(Locale.ROOT, "%.1f", marks.get(i).second()))))
        .toList();
  }

  private static List<Html> scene(Story.Outcome outcome) {
    List<Html> line = new ArrayList<>(List.of(Html.text(outcome.scene().title())));
    Arrays.stream(outcome.gapMs()).forEach(gap -> line.add(Html.text(String.valueOf(gap))));
    return line;
  }
}
