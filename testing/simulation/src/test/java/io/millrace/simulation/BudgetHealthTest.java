package io.millrace.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.health.HealthReport;
import io.millrace.log.budget.BudgetSettings;
import io.millrace.log.budget.ProducerBudget;
import io.millrace.runtime.budget.Budgets;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(InRunLoader.class)
class BudgetHealthTest {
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

  @Test
  void healthNamesTheApplicationBeforeItIsRefusedAndDeletingItsGroupsHelps() {
    var clusters = new LinkedClusters(2, 1, Map.of(Budgets.MAX_BYTES, "200000"), "east").start();
    Site site = clusters.site("east");
    site.createTopic(OTHER.topic(), 1, Map.of());
    var find = new FindCoordinatorRequestData().setCoordinatorKeys(List.of("any"));
    site.send(find);
    clusters.world.runFor(1_000_000_000L);
    assertThat(warnings(site)).isEmpty();

    List<String> groups = IntStream.range(0, 160).mapToObj(it -> "made-up-" + it).toList();
    for (String group : groups) {
      var commit = Requests.commit(group, site.topicId(OTHER.topic()), 0, 0);
      assertThat(Requests.error(site.send(commit))).isEqualTo(Errors.NONE);
    }
    assertThat(warnings(site))
        .singleElement()
        .asString()
        .contains("the groups budget", "client id '", "group delete");

    site.send(new DeleteGroupsRequestData().setGroupsNames(groups));
    assertThat(warnings(site)).isEmpty();
  }

  private static List<HealthReport.Entry> warnings(Site site) {
    HealthReport health = site.read(HealthReport.OPERATION, new NoParameters());
    assertThat(health.healthy()).isTrue();
    return health.problems().stream().filter(it -> it.kind().equals("budget_filling")).toList();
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
