package io.millrace.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.plot.TimePlot;
import io.millrace.demo.failover.DemoPage;
import io.millrace.demo.failover.Scene;
import io.millrace.demo.failover.Story;
import java.util.List;
import org.junit.jupiter.api.Test;

class TimelineTest {
  private static final long START = 5_000_000_000L;
  private static final long MS = 1_000_000;

  private final Timeline timeline = new Timeline(START);

  @Test
  void aQuarterOfASecondIsAStep() {
    ack(10, 12);
    ack(10, 40);
    ack(700, 760);
    ack(1_010, 1_011);

    assertThat(timeline.throughput().values()).containsExactly(8, 0, 0, 4);
    assertThat(timeline.latency().values()).containsExactly(30, Double.NaN, Double.NaN, 60);
  }

  @Test
  void aDayOfOrdersTakesNoMoreMemoryThanTwoHours() {
    ack(0, 1);
    ack(0, 86_400_000);

    assertThat(timeline.throughput().values()).isEmpty();
  }

  @Test
  void thePageTellsWhatHappenedAndTheAccount() {
    ack(0, 1);
    ack(300, 301);
    timeline.mark("Node 2 is dead.", START + 200 * MS);
    var outcome = new Story.Outcome(Scene.LEADER, 2, new long[] {312, 4, 5});

    String page = DemoPage.of("All <arrived>.", true, List.of(outcome), timeline).toString();

    assertThat(timeline.marks()).containsExactly(new TimePlot.Mark(0.2, "Node 2 is dead."));
    assertThat(page)
        .contains("All &lt;arrived&gt;.", "1  Node 2 is dead.", ">0.2<", ">312<", "<path");
  }

  private void ack(long sentMs, long atMs) {
    timeline.onAck(START + sentMs * MS, START + atMs * MS);
  }
}
