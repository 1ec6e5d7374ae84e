package io.millrace.replication.remote;

import io.millrace.log.TimestampSearch;
import io.millrace.log.tier.LogPrefix;
import io.millrace.log.tier.RemoteRead;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The remote segments of one partition, as one replica sees them. No method waits or calls back
/// before it returns, so all may be called under the partition's guard.
public interface RemoteLog extends TimestampSearch.Remote {

  /// [#lastOffset] while the list of segments is not read yet.
  long UNKNOWN = -2;

  /// The offsets `[from, to)`.
  record Range(long from, long to) {}

  /// The last offset in remote storage, -1 where there is none, or [#UNKNOWN].
  long lastOffset();

  /// Finds the batches from the one that holds `offset` on, as far as they lie below `endOffset`.
  ///
  /// @param minOneBatch whether the first batch is given whole even when larger than `maxBytes`
  /// @param abortedBelow the reader wants the aborted transactions with markers below this offset
  RemoteRead read(
      long offset, long endOffset, int maxBytes, boolean minOneBatch, long abortedBelow);

  /// The gap at this offset, or its segment if a recent read has found that missing or damaged.
  /// Otherwise null, also while the store is down.
  ///
  /// @param endOffset the local start
  @Nullable Range unreadableAt(long offset, long endOffset);

  /// How long a fetch waits for the store, even where its client has less patience.
  int fetchWaitMs();

  /// How long a search by time waits for the store, where its client names no time.
  long searchWaitMs();

  /// Whether a new replica should start behind the remote segments, even if its leader still has
  /// their records on disk.
  default boolean skipsRemoteRecords() {
    return false;
  }

  /// Fetches what a follower needs to go on where its leader has local segments.
  ///
  /// @param then gets null where that is not to be had now; any thread
  void fetchPrefix(LeaderRemoteOffsets leader, Consumer<@Nullable LogPrefix> then);
}
