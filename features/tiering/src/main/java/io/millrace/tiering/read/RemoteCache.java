package io.millrace.tiering.read;

import io.millrace.runtime.DiskFile;
import io.millrace.runtime.DiskFullException;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.host.TierLane;
import io.millrace.tiering.host.TierTraffic;
import io.millrace.tiering.store.Completion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.jspecify.annotations.Nullable;

/// What a broker has fetched of remote segments: pieces on disk, indexes in memory. Any thread.
public final class RemoteCache {

  private static final long INDEX_BYTES = 32 << 20;
  private static final long LAYOUT_BYTES = 8 << 20;

  /// What an entry of a shelf takes in memory.
  private static final int ENTRY_BYTES = 300;

  /// Each piece is an open file, so small ones count as larger than they are.
  private static final int MOST_PIECES = 2_048;

  private final TierHost host;
  private final Shelf<Layout> layouts;
  private final Shelf<byte[]> indexes;
  private final Shelf<Piece> pieces;
  private final ReadFailures failures;
  private final long leastPieceBytes;

  public RemoteCache(TierHost host) {
    this.host = host;
    this.failures = new ReadFailures(host::nanos);
    this.leastPieceBytes = host.settings().cacheBytes() / MOST_PIECES;
    this.layouts = new Shelf<>(host, LAYOUT_BYTES, layout -> ENTRY_BYTES + 12L * layout.pieces());
    this.indexes = new Shelf<>(host, INDEX_BYTES, index -> ENTRY_BYTES + index.length);
    this.pieces = new Shelf<>(host, host.settings().cacheBytes(), new PieceFiles());
  }

  private final class PieceFiles implements Shelf.Kind<Piece> {
    @Override
    public long bytesOf(Piece piece) {
      return Math.max(leastPieceBytes, piece.size());
    }

    @Override
    public void lend(Piece piece) {
      piece.file().retain();
    }

    @Override
    public void drop(Piece piece) {
      host.scratch().drop(piece.file());
    }
  }

  /// How much of `tier.cache.bytes` is taken.
  public long bytes() {
    return pieces.bytes();
  }

  /// Why a download of a live segment has failed; null where none has.
  public @Nullable String failure(TierView view) {
    return view.chain().describeUnreadable(failures.of(view.partition().id()));
  }

  boolean isLost(RemoteSegment segment) {
    return failures.isLost(segment.partition(), segment.id());
  }

  /// Drops what nobody has read for long, and checks damaged objects again.
  public void dropIdle() {
    failures.expire().forEach(Runnable::run);
    long idleMs = host.settings().cacheIdleMs();
    if (idleMs >= 0) {
      List.of(layouts, indexes, pieces)
          .forEach(shelf -> shelf.dropIdle(TimeUnit.MILLISECONDS.toNanos(idleMs)));
    }
  }

  /// The records of deleted topics must not stay on the disk.
  public void dropTopics(Set<Uuid> ids) {
    pieces.dropTopics(ids);
  }

  Layout layout(RemoteSegment segment, Runnable wake) throws NotCached {
    if (segment.size() <= Layout.PIECE_BYTES) {
      return new Layout(segment, new byte[0]);
    }
    Consumer<Completion<Layout>> load =
        then ->
            readIndex(
                segment,
                IndexType.OFFSET,
                host.downloads()
                    .then(index -> then.onDone(new Layout(segment, index)), then::onFailed));
    return layouts.get(monitored(layouts, "layout", new Shelf.Order<>(segment, 0, 0, load)), wake);
  }

  ByteBuffer index(RemoteSegment segment, IndexType type, Runnable wake) throws NotCached {
    Shelf.Order<byte[]> order =
        new Shelf.Order<>(segment, type.ordinal(), 0, then -> readIndex(segment, type, then));
    return ByteBuffer.wrap(indexes.get(monitored(indexes, "index", order), wake));
  }

  /// The caller gives a reference to its file back.
  Piece piece(RemoteSegment segment, Layout layout, int number, Runnable wake) throws NotCached {
    Piece piece = pieces.get(order(segment, layout, number), wake);
    layout.onEnd(number, piece.endOffset());
    return piece;
  }

  /// As [#piece], with an empty batch at the link's last offset. Its number is negative.
  Piece placeholder(Chain.Link link, Runnable wake) throws NotCached {
    int number = (int) (link.segment().startOffset() - link.to());
    Consumer<Completion<Piece>> load =
        then -> host.downloads().submit(() -> Piece.placeholder(host.scratch(), link), then);
    return pieces.get(new Shelf.Order<>(link.segment(), number, 0, load), wake);
  }

  void prefetch(RemoteSegment segment, Layout layout, int number) {
    pieces.prefetch(order(segment, layout, number));
  }

  /// A reader has come to the piece's end.
  void finish(RemoteSegment segment, Layout layout, int number) {
    pieces.finish(order(segment, layout, number));
  }

  /// The cache's disk is full or has failed: all pieces go, and are fetched again when needed.
  void onDiskFailure() {
    pieces.dropIdle(0);
  }

  private Shelf.Order<Piece> order(RemoteSegment segment, Layout layout, int number) {
    int length = layout.length(number);
    return monitored(
        pieces,
        "piece",
        new Shelf.Order<>(
            segment,
            number,
            Math.max(leastPieceBytes, length),
            then -> download(segment, layout.position(number), length, then)));
  }

  /// Adds the recording of failures to an order.
  private <V> Shelf.Order<V> monitored(Shelf<V> shelf, String kind, Shelf.Order<V> order) {
    RemoteSegment segment = order.segment();
    Consumer<Completion<V>> load =
        then -> {
          var download =
              new ReadFailures.Download(
                  segment.partition(),
                  segment.id(),
                  kind + order.number(),
                  () -> shelf.prefetch(monitored(shelf, kind, order)));
          order.load().accept(failures.noted(download, then));
        };
    return new Shelf.Order<>(segment, order.number(), order.bytes(), load);
  }

  private void readIndex(RemoteSegment segment, IndexType type, Completion<byte[]> then) {
    host.store().readIndex(segment.metadata(), type, counted(segment, 0, then));
  }

  private void download(RemoteSegment segment, int position, int length, Completion<Piece> then) {
    DiskFile file;
    try {
      file = host.scratch().create();
    } catch (IOException e) {
      then.onFailed(e);
      return;
    }
    TierLane lane = host.downloads();
    Completion<Piece> outcome =
        counted(
            segment,
            length,
            lane.then(
                then::onDone,
                failure -> {
                  host.scratch().drop(file);
                  if (failure instanceof DiskFullException) {
                    onDiskFailure();
                  }
                  then.onFailed(failure);
                }));
    host.store()
        .download(
            segment.metadata(),
            position,
            length,
            file,
            lane.then(
                _ ->
                    lane.submit(
                        () -> Piece.scan(file, length, !host.store().checksDownloads()), outcome),
                outcome::onFailed));
  }

  private <T> Completion<T> counted(RemoteSegment segment, int bytes, Completion<T> then) {
    return host.traffic().counted(TierTraffic.Call.FETCH, segment.partition().topic(), bytes, then);
  }
}
