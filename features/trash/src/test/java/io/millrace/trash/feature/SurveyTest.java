package io.millrace.trash.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.ClusterReport;
import io.millrace.trash.LogExtent;
import io.millrace.trash.TopicPolicy;
import io.millrace.trash.TrashCause;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SurveyTest {
  private final Survey survey =
      new Survey(
          new ClusterReport<>(
              new TreeMap<>(
                  Map.of(1, report("item", null), 2, report("item", true), 3, report(null, null))),
              new TreeMap<>()),
          0);

  @Test
  void aBrokerIsLateWhileItMovesFoldersOrHasNotSeenTheDeletion() {
    assertThat(survey.stillDeleting(true)).containsExactly(2, 3);
  }

  @Test
  void theLiveLogsOfAnExistingTopicAreNotLate() {
    assertThat(survey.stillDeleting(false)).containsExactly(2);
  }

  private static LocalTrash.Report report(@Nullable String item, @Nullable Boolean deleting) {
    var copy =
        new LogCopy(
            1,
            item,
            new TopicPartition("orders", 0),
            "id",
            TrashCause.TOPIC_DELETION,
            false,
            0,
            0,
            0,
            TopicPolicy.Definition.UNKNOWN,
            new LogExtent(0, 10, 10, 10, new TreeMap<>()),
            0,
            true,
            false,
            null);
    return new LocalTrash.Report(
        List.of(copy), List.of(), List.of(), List.of(), List.of(), false, null, deleting);
  }
}
