package io.millrace.tiering.read;

import io.millrace.log.segment.AbortedTransaction;
import io.millrace.log.tier.RemoteRead;
import io.millrace.replication.remote.RemoteLog;
import io.millrace.runtime.FileSlice;
import io.millrace.tiering.catalog.RemoteSegment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds batches in a chain, by offset or by time. Never waits.
///
/// @param wake runs when a read that found nothing in the cache is worth repeating
public record ChainReader(Chain chain, RemoteCache cache, Runnable wake) {

  private static final Logger LOG = LoggerFactory.getLogger(ChainReader.class);
  private static final long ANY_TIME = Long.MIN_VALUE;
  private static final int PIECES_AHEAD = 4;
  private static final int TIME_ENTRY_BYTES = 12;
  private static final Runnable NOBODY = () -> {};

  /// A batch that was found, in the piece of that number.
  private record Place(
      Chain.Link link, Layout layout, int number, Piece piece, Piece.Found batch) {}

  /// Makes an answer of a place, while its piece is held.
  @FunctionalInterface
  private interface Use {
    RemoteRead at(Place place) throws NotCached, IOException;
  }

  /// As [RemoteLog#read].
  public RemoteRead read(
      long offset, long endOffset, int maxBytes, boolean minOneBatch, long abortedBelow) {
    return find(
        offset,
        endOffset,
        ANY_TIME,
        place ->
            maxBytes < place.batch.size() && !minOneBatch
                ? RemoteRead.None.FULL
                : batches(place, offset, endOffset, maxBytes, abortedBelow));
  }

  /// Compaction keeps the last batch of a segment, but not that of a partial link. Consumers get an
  /// empty one instead, since they could not reach the end of the log otherwise.
  public RemoteRead placeholder(long endOffset, int maxBytes, boolean minOneBatch) {
    if (chain.endOffset() != endOffset || !chain.links().getLast().isPartial()) {
      return RemoteRead.None.EXHAUSTED;
    }
    if (maxBytes < DefaultRecordBatch.RECORD_BATCH_OVERHEAD && !minOneBatch) {
      return RemoteRead.None.FULL;
    }
    try {
      Piece piece = cache.placeholder(chain.links().getLast(), wake);
      return new RemoteRead.Batches(
          new FileSlice(piece.file(), 0, piece.size()), endOffset, List.of());
    } catch (NotCached e) {
      return e.answer;
    }
  }

  /// The first batch in `[offset, endOffset)` with a timestamp at or after the target.
  public RemoteRead batchAtOrAfter(long targetMs, long offset, long endOffset) {
    return find(
        offset,
        endOffset,
        targetMs,
        place -> {
          cache.finish(place.link.segment(), place.layout, place.number);
          return new RemoteRead.Batches(
              place.piece.slice(place.batch.position(), place.batch.size()),
              place.batch.endOffset(),
              List.of());
        });
  }

  /// As [RemoteLog#unreadableAt].
  public RemoteLog.@Nullable Range unreadableAt(long offset, long endOffset) {
    Chain.Link link = chain.from(offset).stream().findFirst().orElse(null);
    long gapEnd = link == null ? endOffset : Math.min(link.from(), endOffset);
    if (offset < gapEnd && !chain.gapsAreLost()) {
      return new RemoteLog.Range(offset, gapEnd);
    }
    if (link == null) {
      return null;
    }
    if (cache.isLost(link.segment())) {
      return new RemoteLog.Range(Math.min(offset, link.from()), Math.min(link.to(), endOffset));
    }
    return link.to() < endOffset
            && isExhausted(link, offset)
            && unreadableAt(link.to(), endOffset) instanceof RemoteLog.Range next
        ? new RemoteLog.Range(offset, next.to())
        : null;
  }

  /// Compaction may have removed the last batches of a partial link. A read then fails on the next
  /// link.
  private boolean isExhausted(Chain.Link link, long offset) {
    try {
      return link.isPartial()
          && findIn(link, offset, link.to(), ANY_TIME, _ -> RemoteRead.None.FULL) == null;
    } catch (NotCached | IOException _) {
      return false;
    }
  }

  private RemoteRead find(long offset, long endOffset, long timestampMs, Use use) {
    long at = offset;
    try {
      for (Chain.Link link : chain.from(offset)) {
        if (Math.max(at, link.from()) >= endOffset || (link.from() > at && !chain.gapsAreLost())) {
          break;
        }
        RemoteRead found =
            link.segment().timestampMs() < timestampMs || link.segment().size() == 0
                ? null
                : findIn(link, Math.max(at, link.from()), endOffset, timestampMs, use);
        if (found != null) {
          return found;
        }
        at = link.to();
      }
    } catch (NotCached e) {
      return e.answer;
    } catch (IOException e) {
      LOG.warn("The cache of remote segments is emptied: {}", e.getMessage());
      cache.onDiskFailure();
      return RemoteRead.None.UNAVAILABLE;
    }
    return at >= endOffset || chain.gapsAreLost()
        ? RemoteRead.None.EXHAUSTED
        : RemoteRead.None.UNAVAILABLE;
  }

  private @Nullable RemoteRead findIn(
      Chain.Link link, long offset, long endOffset, long timestampMs, Use use)
      throws NotCached, IOException {
    RemoteSegment segment = link.segment();
    Layout layout = cache.layout(segment, wake);
    long from =
        timestampMs == ANY_TIME || layout.pieces() == 1
            ? offset
            : Math.max(offset, olderBelow(segment, timestampMs));
    for (int number = layout.pieceOf(from); number < layout.pieces(); number++) {
      Piece piece = cache.piece(segment, layout, number, wake);
      try {
        Piece.Found batch = piece.find(from, timestampMs);
        if (batch != null) {
          return batch.endOffset() > Math.min(endOffset, link.to())
              ? null
              : use.at(new Place(link, layout, number, piece, batch));
        }
      } finally {
        piece.file().release();
      }
    }
    return null;
  }

  /// An offset below which the segment has only older records. An entry of the time index is
  /// written with one of the offset index. So the first newer record lies at most a piece before
  /// its entry.
  private long olderBelow(RemoteSegment segment, long timestampMs) throws NotCached {
    ByteBuffer index = cache.index(segment, IndexType.TIMESTAMP, wake);
    long offset = segment.startOffset();
    while (index.remaining() >= TIME_ENTRY_BYTES && index.getLong() < timestampMs) {
      offset = segment.startOffset() + index.getInt();
    }
    if (index.remaining() < Integer.BYTES) {
      return offset;
    }
    Layout layout = cache.layout(segment, wake);
    return Math.max(
        offset,
        layout.offset(Math.max(0, layout.pieceOf(segment.startOffset() + index.getInt()) - 1)));
  }

  private RemoteRead batches(
      Place place, long offset, long endOffset, int maxBytes, long abortedBelow)
      throws NotCached, IOException {
    Piece piece = place.piece;
    long end = Math.min(Math.min(endOffset, place.link.to()), piece.endOffset());
    Piece.Found behind = piece.find(end, ANY_TIME);
    int readable = (behind == null ? piece.size() : behind.position()) - place.batch.position();
    int length = Math.min(readable, Math.max(maxBytes, place.batch.size()));
    readAhead(place, endOffset);
    List<AbortedTransaction> aborted =
        piece.transactional() ? aborted(offset, end, abortedBelow) : List.of();
    if (length == readable) {
      cache.finish(place.link.segment(), place.layout, place.number);
    }
    return new RemoteRead.Batches(piece.slice(place.batch.position(), length), end, aborted);
  }

  private void readAhead(Place place, long endOffset) {
    int left = PIECES_AHEAD;
    try {
      for (Chain.Link link : chain.from(place.link.from())) {
        if (left == 0 || link.from() >= endOffset) {
          return;
        }
        Layout layout = cache.layout(link.segment(), NOBODY);
        int number = link == place.link ? place.number + 1 : layout.pieceOf(link.from());
        for (; left > 0 && number < layout.pieces(); left--) {
          cache.prefetch(link.segment(), layout, number++);
        }
      }
    } catch (NotCached e) {
      // The next segment's layout is on its way, for the next read.
    }
  }

  /// A transaction is listed where its marker lies, which may be many segments later. The first
  /// entry that was written with nothing open below `endOffset` ends the search.
  private List<AbortedTransaction> aborted(long offset, long endOffset, long markersBelow)
      throws NotCached {
    List<AbortedTransaction> found = new ArrayList<>();
    for (Chain.Link link : chain.from(offset)) {
      if (link.from() >= markersBelow) {
        break;
      }
      if (!link.segment().hasAborted()) {
        continue;
      }
      ByteBuffer index = cache.index(link.segment(), IndexType.TRANSACTION, wake);
      for (AbortedTransaction aborted : link.aborted(index)) {
        if (aborted.lastOffset() < markersBelow && aborted.touches(offset, endOffset)) {
          found.add(aborted);
        }
        if (aborted.lastStableOffset() >= endOffset) {
          return found;
        }
      }
    }
    if (chain.endOffset() < markersBelow && !chain.gapsAreLost()) {
      throw NotCached.UNAVAILABLE;
    }
    return found;
  }
}
