package io.millrace.benchmark.floor;

import io.millrace.log.format.BatchHeader;
import io.netty.buffer.ByteBuf;
import io.netty.channel.DefaultFileRegion;
import io.netty.channel.FileRegion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;

/// A file of batches, with the offset and position of each in memory.
final class Replica {
  private static final RecentBytes RECENT = new RecentBytes();

  private final Uuid topicId;
  private final int index;
  private final int leader;
  private final FileChannel file;
  private final List<FetchSession.Subscription> subscriptions = new ArrayList<>();

  // Entry i is the start of batch i, and the last entry is the end of the log.
  private long[] offsets = new long[16];
  private long[] positions = new long[16];
  private long[] recentPositions = new long[16];
  private int appended;
  private int replicated;
  private int committed;
  private volatile long size;

  /// The batches that become readable only with their marker. One producer writes them all.
  private final BitSet transactional = new BitSet();

  private int producerEpoch = -1;

  Replica(Uuid topicId, int index, int leader, Path path) throws IOException {
    this.leader = leader;
    this.topicId = topicId;
    this.index = index;
    file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  Uuid topicId() {
    return topicId;
  }

  int index() {
    return index;
  }

  /// The index of a node.
  int leader() {
    return leader;
  }

  /// Returns whether the transaction with this producer epoch is new here.
  boolean join(short epoch) {
    boolean isNew = epoch != producerEpoch;
    producerEpoch = epoch;
    return isNew;
  }

  void subscribe(FetchSession.Subscription subscription) {
    subscriptions.add(subscription);
  }

  void unsubscribe(FetchSession.Subscription subscription) {
    subscriptions.remove(subscription);
  }

  /// Returns the base offset of the batch.
  long append(ByteBuffer bytes) throws IOException {
    if (appended + 1 == offsets.length) {
      offsets = Arrays.copyOf(offsets, 2 * offsets.length);
      positions = Arrays.copyOf(positions, offsets.length);
      recentPositions = Arrays.copyOf(recentPositions, offsets.length);
    }
    offsets[appended + 1] =
        offsets[appended] + bytes.getInt(DefaultRecordBatch.RECORDS_COUNT_OFFSET);
    positions[appended + 1] = positions[appended] + bytes.limit();
    if (BatchHeader.isTransactional(bytes, 0) && !BatchHeader.isControl(bytes, 0)) {
      transactional.set(appended);
    }
    bytes.putLong(0, offsets[appended]);
    recentPositions[appended] = subscriptions.isEmpty() ? RecentBytes.ABSENT : RECENT.add(bytes);
    while (bytes.hasRemaining()) {
      file.write(bytes, positions[appended] + bytes.position());
    }
    size = positions[appended + 1];
    return offsets[appended++];
  }

  /// Of the file. Any thread.
  long size() {
    return size;
  }

  /// Batches are committed in the order of their appends.
  void commitNextBatch() {
    if (!transactional.get(replicated++)) {
      committed = replicated;
      subscriptions.forEach(FetchSession.Subscription::onCommit);
    }
  }

  long highWatermark() {
    return offsets[committed];
  }

  /// How much [#read] appends.
  int readableBytes(long offset, int maxBytes) {
    int first = batchAt(offset);
    return (int) (positions[endOfRead(first, maxBytes)] - positions[first]);
  }

  /// Appends committed batches to `out`, from the one that contains `offset`. Only a consumer that
  /// is far behind causes a read of the file.
  void read(long offset, int maxBytes, ByteBuf out) {
    int first = batchAt(offset);
    int end = endOfRead(first, maxBytes);
    for (int batch = first; batch < end; batch++) {
      if (!RECENT.contains(recentPositions[batch])) {
        readFile(positions[batch], positions[end], out);
        return;
      }
      RECENT.copy(recentPositions[batch], (int) (positions[batch + 1] - positions[batch]), out);
    }
  }

  /// The same bytes for `sendfile`.
  FileRegion region(long offset, int bytes) {
    return new DefaultFileRegion(file, positions[batchAt(offset)], bytes) {
      @Override
      protected void deallocate() {
        // The file stays open.
      }
    };
  }

  private void readFile(long from, long to, ByteBuf out) {
    try {
      for (long position = from; position < to; ) {
        position += out.writeBytes(file, position, (int) (to - position));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private int batchAt(long offset) {
    if (committed > 0 && offset == offsets[committed - 1]) {
      return committed - 1;
    }
    int found = Arrays.binarySearch(offsets, 0, committed + 1, offset);
    return found >= 0 ? found : -found - 2;
  }

  /// The first batch is included even if it exceeds `maxBytes`.
  private int endOfRead(int first, int maxBytes) {
    int end = Math.min(first + 1, committed);
    while (end < committed && positions[end + 1] - positions[first] <= maxBytes) {
      end++;
    }
    return end;
  }

  /// Returns false if the topic has been deleted. Any thread.
  boolean sync() throws IOException {
    try {
      file.force(false);
      return true;
    } catch (ClosedChannelException _) {
      return false;
    }
  }

  void close() throws IOException {
    file.close();
  }
}
