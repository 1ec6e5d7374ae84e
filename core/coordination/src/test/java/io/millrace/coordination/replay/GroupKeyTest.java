package io.millrace.coordination.replay;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.coordinator.group.generated.CoordinatorRecordType;
import org.junit.jupiter.api.Test;

final class GroupKeyTest {
  /// Fails when a new version of Kafka's library adds a record type.
  @Test
  void everyRecordTypeExceptOffsetsBelongsToAGroup() {
    assertThat(CoordinatorRecordType.values())
        .filteredOn(type -> GroupKey.of(type.newRecordKey()) == null)
        .containsExactly(
            CoordinatorRecordType.LEGACY_OFFSET_COMMIT, CoordinatorRecordType.OFFSET_COMMIT);
  }
}
