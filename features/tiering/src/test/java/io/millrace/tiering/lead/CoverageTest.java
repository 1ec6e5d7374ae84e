package io.millrace.tiering.lead;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.runtime.Invariant;
import io.millrace.tiering.catalog.RemoteSegment;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.junit.jupiter.api.Test;

/// Segment A has offsets 0 to 19, and B has 10 to 29. Compaction has rewritten 20 to 29 of B.
class CoverageTest {

  private final RemoteSegment a = segment(0, 20, RemoteLogSegmentState.COPY_SEGMENT_FINISHED);
  private final RemoteSegment b = segment(10, 30, RemoteLogSegmentState.COPY_SEGMENT_FINISHED);
  private final RemoteSegment rewritten =
      segment(20, 30, RemoteLogSegmentState.COPY_SEGMENT_STARTED);

  private static RemoteSegment segment(long start, long end, RemoteLogSegmentState state) {
    var partition = new TopicIdPartition(new Uuid(1, 2), 0, "orders");
    var id = new RemoteLogSegmentId(partition, new Uuid(start, end));
    return RemoteSegment.of(
        partition,
        new RemoteLogSegmentMetadata(
            id, start, end - 1, 0, 1, 0, 1, Optional.empty(), state, Map.of(0, start)),
        0);
  }

  @Test
  void aSourceIsReplacedOnlyWhileItsOverlapIsStoredElsewhere() {
    Set<Uuid> published = Set.of(rewritten.id());
    assertThat(new Coverage(List.of(a, b, rewritten), published, List.of(b)).isCompleteFrom(12))
        .isTrue();
    Coverage withoutA = new Coverage(List.of(b, rewritten), published, List.of(b));
    assertThat(withoutA.isCompleteFrom(19)).isFalse();
    assertThat(withoutA.isCompleteFrom(20)).isTrue();
  }

  @Test
  void anUploadThatIsNotLiveReplacesNothing() {
    assertThatThrownBy(() -> new Coverage(List.of(a, b, rewritten), Set.of(), List.of(b)).check(0))
        .isInstanceOf(Invariant.Violation.class);
  }
}
