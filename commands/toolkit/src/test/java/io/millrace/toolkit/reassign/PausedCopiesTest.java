package io.millrace.toolkit.reassign;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.report.MetadataStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.junit.jupiter.api.Test;

class PausedCopiesTest {
  private static final TopicPartition OWN = new TopicPartition("orders", 0);
  private static final TopicPartition OTHER = new TopicPartition("payments", 0);

  private final List<String> warnings = new ArrayList<>();
  private final KafkaFutureImpl<ClusterReport<MetadataStatus>> report = new KafkaFutureImpl<>();
  private final PausedCopies copies = new PausedCopies(() -> report, warnings::add);

  @Test
  void itsOwnPausedCopiesAreNamedOnce() {
    poll();
    var status =
        new MetadataStatus(
            "", 0, false, List.of(), null, -1, List.of(), List.of(OWN, OTHER), false, null);
    report.complete(ClusterReport.of(4, status));
    poll();

    assertThat(warnings).singleElement().asString().contains("[orders-0] are paused", "broker 4");
  }

  @Test
  void aClusterWithoutTheReportCausesNoWarning() {
    report.completeExceptionally(new InvalidTopicException());
    poll();

    assertThat(warnings).isEmpty();
  }

  private void poll() {
    for (int i = 0; i < 3 * PausedCopies.POLLS_PER_REPORT; i++) {
      copies.poll(Set.of(OWN));
    }
  }
}
