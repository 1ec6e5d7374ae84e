package io.millrace.tiering.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.epoch.LeaderEpochs;
import io.millrace.tiering.catalog.RemoteSegment;
import java.util.List;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.junit.jupiter.api.Test;

/// Which segment serves which offsets. The replica has epoch 0 below offset 100, and epoch 1 up to
/// 300.
class ChainTest {

  private static RemoteSegment segment(long start, long end, int lastEpoch, long... epochs) {
    return new RemoteSegment(
        new TopicIdPartition(new Uuid(1, 2), 0, "orders"),
        start,
        end,
        start,
        end,
        (int) (end - start),
        0,
        lastEpoch,
        epochs,
        false,
        null,
        null,
        RemoteLogSegmentState.COPY_SEGMENT_FINISHED,
        false,
        1,
        0,
        0);
  }

  private static Chain chain(long logStart, long localStart, RemoteSegment... segments) {
    LeaderEpochs epochs = new LeaderEpochs();
    epochs.assign(0, 0);
    epochs.assign(1, 100);
    return Chain.of(List.of(segments), new Chain.Extent(logStart, localStart, 300, epochs));
  }

  private static List<String> ranges(Chain chain) {
    return chain.links().stream().map(link -> link.from() + "-" + link.to()).toList();
  }

  @Test
  void offsetsOfOverlappingSegmentsCountOnce() {
    Chain chain = chain(10, 10, segment(40, 150, 1), segment(0, 50, 0), segment(50, 90, 0));

    assertThat(ranges(chain)).containsExactly("10-50", "50-150");
    assertThat(chain.bytes()).isEqualTo(140);
  }

  @Test
  void aSegmentOfAnotherHistoryIsNoCopyOfLocalRecords() {
    assertThat(chain(0, 0, segment(0, 50, 0), segment(50, 150, 0)).endOffset()).isEqualTo(50);
  }

  @Test
  void aSegmentWithAnUnverifiedEpochIsNoCopyAndEndsWhereTheLogLacksThatEpoch() {
    RemoteSegment rewritten = segment(0, 70, 0, ~7, 35, 0, 0);

    assertThat(ranges(chain(0, 20, rewritten))).containsExactly("0-20");
    assertThat(ranges(chain(0, 50, rewritten))).containsExactly("0-35");
    assertThat(chain(0, 50, rewritten).missing()).isEqualTo(15);
    assertThat(rewritten.epochAt(40)).isZero();
  }

  @Test
  void anUnverifiedSegmentOfTheLogsEpochPrecedesOneOfALaterHistory() {
    RemoteSegment unverified = segment(0, 50, 0, ~0, 0, 0, 0);

    assertThat(chain(0, 50, unverified, segment(0, 60, 7)).links())
        .containsExactly(new Chain.Link(unverified, 0, 50));
  }

  @Test
  void aShorterSegmentEndsTheHistoryIfALongerOneIsUnverifiedThere() {
    assertThat(
            RemoteSegment.BY_PROGRESS.compare(segment(35, 50, 0), segment(0, 70, 0, ~7, 35, 0, 0)))
        .isPositive();
  }

  @Test
  void aSegmentBeyondTheLogEndServesOnlyWhatHasLeftTheDisk() {
    assertThat(ranges(chain(0, 200, segment(0, 400, 1)))).containsExactly("0-200");
  }

  @Test
  void aSegmentOfAnotherHistoryServesOnlyUntilAnOwnOneBegins() {
    assertThat(ranges(chain(0, 200, segment(0, 150, 0), segment(90, 200, 1))))
        .containsExactly("0-90", "90-200");
  }

  @Test
  void aGapAmongLocalOffsetsEndsTheChain() {
    assertThat(chain(0, 50, segment(0, 50, 0), segment(60, 90, 0)).endOffset()).isEqualTo(50);
  }

  @Test
  void aGapAmongRemoteOffsetsIsKnown() {
    Chain chain = chain(0, 90, segment(0, 50, 0), segment(60, 90, 0));

    assertThat(chain.endOffset()).isEqualTo(90);
    assertThat(chain.missing()).isEqualTo(10);
  }
}
