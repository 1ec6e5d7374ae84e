package io.millrace.tiering.read;

import io.millrace.log.LogView;
import io.millrace.log.config.LogConfig;
import io.millrace.log.tier.SealedSegment;
import io.millrace.replication.partition.Partition;
import io.millrace.tiering.catalog.PartitionSegments;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A replica's log and its remote segments at one moment. Valid for one step on the control lane.
public record TierView(
    Partition partition,
    LogConfig config,
    Chain.Extent log,
    PartitionSegments segments,
    Chain chain) {

  public long localStartOffset() {
    return log.localStartOffset();
  }

  /// The first local offset without a remote copy.
  public long copiedBelow() {
    return Math.max(chain.endOffset(), log.localStartOffset());
  }

  /// How many offsets before the local start have no remote segment.
  public long missing() {
    return chain.missing();
  }

  /// Whether all is known that lies before the local start. The catalog may lag behind the log.
  public boolean isWhole() {
    return chain.gapsAreLost() || missing() == 0;
  }

  /// Whether no replica that may be elected has a lower log start, not even after a crash.
  public boolean isStartSettled() {
    return partition.deletions().lowWatermark().logStartOffset() >= log.logStartOffset();
  }

  /// This broker's trash keeps the segments that end above this offset.
  public long trashedFrom() {
    return Objects.requireNonNullElse(
        ask(partition, _ -> partition.tierable().removalListener().keepsRemoteFrom()), 0L);
  }

  /// A short question about a log.
  @FunctionalInterface
  public interface Question<T> {
    @Nullable T ask(LogView log) throws IOException;
  }

  /// Asks under the partition's guard; null where the log cannot be used now.
  public static <T> @Nullable T ask(Partition partition, Question<T> question) {
    AtomicReference<@Nullable T> answer = new AtomicReference<>();
    partition.queryAnyReplica(-1, (log, _) -> answer.set(question.ask(log)));
    return answer.get();
  }

  /// The sealed segments without a remote copy whose records are all committed and decided.
  public List<SealedSegment> uncopied() {
    List<SealedSegment> found =
        ask(
            partition,
            _ -> partition.tierable().sealed(copiedBelow(), partition.lastStableOffset()));
    return found == null ? List.of() : found;
  }

  /// Bytes of the local segments that begin at or above the offset.
  public long localBytesFrom(long offset) {
    Long bytes = ask(partition, _ -> partition.tierable().bytesFrom(offset));
    return bytes == null ? 0 : bytes;
  }
}
