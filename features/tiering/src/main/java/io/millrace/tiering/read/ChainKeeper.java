package io.millrace.tiering.read;

import io.millrace.log.LogView;
import io.millrace.log.config.LogConfig;
import io.millrace.replication.partition.Partition;
import io.millrace.tiering.catalog.Catalog;
import io.millrace.tiering.catalog.PartitionSegments;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.host.PartitionTier;
import org.jspecify.annotations.Nullable;

/// Keeps one replica's [Chain] up with its log and with the catalog, and tells the log what may
/// leave the disk.
public final class ChainKeeper {

  private final Partition partition;
  private final Catalog catalog;
  private volatile @Nullable Chain chain;
  private @Nullable Basis basis;

  /// The end of the last segment in the catalog.
  private long furthest;

  /// In this leader epoch the catalog has confirmed the chain's gaps.
  private int gapsLostIn = -1;

  private int generation;

  /// All that a chain depends on.
  private record Basis(
      LogView log,
      int cuts,
      long start,
      long localStart,
      long end,
      long version,
      boolean gapsAreLost) {}

  private record Glance(Basis basis, LogConfig config, Chain.Extent extent) {}

  public ChainKeeper(Partition partition, Catalog catalog) {
    this.partition = partition;
    this.catalog = catalog;
  }

  /// Null until the catalog is read. Any thread.
  public @Nullable Chain chain() {
    return chain;
  }

  /// Lets readers skip what has no segment, for as long as this leader epoch lasts.
  public void acceptGaps(int leaderEpoch) {
    gapsLostIn = leaderEpoch;
  }

  /// Null where the catalog is not read yet, or the log cannot be used now.
  public @Nullable TierView refresh() {
    PartitionSegments segments = catalog.segmentsOf(partition.id());
    if (segments == null) {
      return null;
    }
    if (generation != catalog.generation(partition.id())) {
      generation = catalog.generation(partition.id());
      basis = null;
      gapsLostIn = -1;
    }
    if (basis == null || basis.version != segments.version()) {
      furthest = segments.all().stream().mapToLong(RemoteSegment::endOffset).max().orElse(0);
    }
    Glance now = TierView.ask(partition, log -> glance(log, segments));
    if (now == null) {
      return null;
    }
    Chain current = chain;
    if (current == null || !now.basis.equals(basis)) {

      current = Chain.of(segments.all(), now.extent).withGapsLost(now.basis.gapsAreLost);
      current.checkContiguousFrom(now.extent.localStartOffset());
      basis = now.basis;
      chain = current;
      new PartitionTier(partition).wakeReaders();
    }
    tellLog(now, current);
    return new TierView(partition, now.config, now.extent, segments, current);
  }

  private Glance glance(LogView log, PartitionSegments segments) {
    long end = log.logEndOffset();
    return new Glance(
        new Basis(
            log,
            log.truncations(),
            log.logStartOffset(),
            log.localStartOffset(),
            Math.min(end, furthest),
            segments.version(),
            gapsLostIn == partition.leaderEpoch()),
        log.config(),
        new Chain.Extent(
            log.logStartOffset(), log.localStartOffset(), end, log.epochs().below(end)));
  }

  /// Readers have the chain before the log lets go of a segment.
  private void tellLog(Glance seen, Chain current) {
    long copied = seen.config.tier().enabled() ? current.endOffset() : 0;
    long compacted = seen.config.compact() ? current.compactedBelow() : 0;
    partition.queryAnyReplica(
        -1,
        (log, _) -> {
          if (log == seen.basis.log && log.truncations() == seen.basis.cuts) {
            partition.tierable().onCopied(copied, compacted);
          }
        });
  }
}
