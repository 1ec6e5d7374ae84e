package io.millrace.metadata.impairment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ClusterConditionsTest {
  @Test
  void aReplicaWithoutADirectoryDoesNotLeadWhileOneHangs() {
    var hanging = new DirectoryCondition(new Uuid(1, 1), true, false, false, 0, 0);
    var healthy = new DirectoryCondition(new Uuid(1, 2), false, false, false, 0, 0);
    var conditions = new ClusterConditions();
    conditions.onReport(1, List.of(hanging, healthy), List::of);

    assertThat(conditions.isImpaired(1, DirectoryId.UNASSIGNED)).isTrue();
    assertThat(conditions.canTakeOver(1, DirectoryId.UNASSIGNED)).isFalse();
    assertThat(conditions.canTakeOver(1, healthy.id())).isTrue();
    assertThat(conditions.isImpaired(1, DirectoryId.MIGRATING)).isFalse();
  }
}
