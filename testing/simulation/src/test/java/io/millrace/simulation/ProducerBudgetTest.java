package io.millrace.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.health.HealthReport;
import io.millrace.log.budget.BudgetSettings;
import io.millrace.log.budget.ProducerBudget;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(InRunLoader.class)
@Tag("slow")
class ProducerBudgetTest {
  private static final TopicPartition OFFENDER = new TopicPartition("offender", 0);
  private static final TopicPartition OTHER = new TopicPartition("other", 0);

  @Test
  void onlyTheTopicThatExhaustsTheBudgetIsRefusedAndReported() {
    String budget = Integer.toString(400 * ProducerBudget.ENTRY_BYTES);
    Site site =
        new LinkedClusters(2, 1, Map.of(BudgetSettings.PRODUCER_STATE, budget), "east")
            .start()
            .site("east");
    site.createTopic(OFFENDER.topic(), 1, Map.of());
    site.createTopic(OTHER.topic(), 1, Map.of());
    assertThat(site.read(HealthReport.OPERATION, new NoParameters()).healthy()).isTrue();

    assertThat(admitted(site, OFFENDER, 410)).isEqualTo(300);
    assertThat(admitted(site, OTHER, 50)).isEqualTo(50);

    HealthReport health = site.read(HealthReport.OPERATION, new NoParameters());
    assertThat(health.healthy()).isFalse();
    assertThat(health.unwritable()).isOne();
    assertThat(health.problems())
        .filteredOn(it -> it.kind().equals("producer_state_full"))
        .flatMap(HealthReport.Entry::partitions)
        .containsExactly(OFFENDER);
  }

  private static int admitted(Site site, TopicPartition partition, int producers) {
    int admitted = 0;
    for (int id = 0; id < producers; id++) {
      MemoryRecords batch =
          MemoryRecords.withIdempotentRecords(
              Compression.NONE, id, (short) 0, 0, new SimpleRecord(new byte[1]));
      admitted += site.produce(partition, batch) == Errors.NONE ? 1 : 0;
    }
    return admitted;
  }
}
