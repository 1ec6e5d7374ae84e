package io.millrace.trash.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.trash.UndoReference.Part;
import io.millrace.trash.LogExtent;
import io.millrace.trash.TopicPolicy;
import io.millrace.trash.TrashCause;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/// The choice among the copies of a deleted partition with three replicas.
final class PartitionSourceTest {
  @Test
  void restoresTheCommonPrefixOfTheInSyncReplicas() {
    PartitionSource source =
        choose(copy(1, 12, true, 0), copy(2, 11, true, 0), copy(3, 15, false, 0));

    assertThat(source.copies()).extracting(LogCopy::broker).containsExactly(1, 2);
    assertThat(source.end()).isEqualTo(11);
    assertThat(source.complete()).isTrue();
  }

  @Test
  void withoutAnInSyncCopyOnlyAllReplicasProveCompleteness() {
    assertThat(choose().complete()).isFalse();
    assertThat(choose(copy(1, 12, false, 0), copy(2, 12, false, 0)).complete()).isFalse();
    assertThat(
            choose(copy(1, 12, false, 0), copy(2, 12, false, 0), copy(3, 10, false, 0)).complete())
        .isTrue();
  }

  @Test
  void copiesWithGapsAreNotCombined() {
    PartitionSource source = choose(copy(1, 12, true, 2), copy(2, 12, true, 2));

    assertThat(source.copies()).hasSize(1);
    assertThat(source.complete()).isFalse();
  }

  private static PartitionSource choose(LogCopy... copies) {
    return PartitionSource.choose(0, List.of(copies), Part.WHOLE, Set.of(), true);
  }

  private static LogCopy copy(int broker, long end, boolean inSync, long skipped) {
    return new LogCopy(
        broker,
        "item",
        new TopicPartition("orders", 0),
        "id",
        TrashCause.TOPIC_DELETION,
        false,
        0,
        0,
        0,
        new TopicPolicy.Definition(1, 3, Map.of()),
        new LogExtent(0, 10, end, end, new TreeMap<>(Map.of(0, 0L))),
        skipped,
        inSync,
        false,
        null);
  }
}
