package io.millrace.tiering.store.real;

import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import io.millrace.tiering.store.SegmentContent;
import io.millrace.tiering.store.transfer.LentFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.Optional;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/// A segment as the files that a plugin wants, under Kafka's names in a folder of their own.
final class PluginFiles implements AutoCloseable {
  private static final int COPY_BYTES = 128 << 10;

  private final Disk disk;
  private final Path folder;
  private final RemoteLogSegmentMetadata segment;

  PluginFiles(Disk disk, Path scratch, RemoteLogSegmentMetadata segment) {
    this.disk = disk;
    this.folder = scratch.resolve(segment.remoteLogSegmentId().id().toString());
    this.segment = segment;
  }

  LogSegmentData write(SegmentContent content, LentFile batches) throws IOException {
    disk.createDirectories(folder);
    Path log = file(segment.startOffset(), ".log");
    if (!link(content.batches(), log)) {
      disk.delete(log);
      copy(batches, log);
    }
    return new LogSegmentData(
        log,
        index(content, IndexType.OFFSET),
        index(content, IndexType.TIMESTAMP),
        content.index(IndexType.TRANSACTION).length == 0
            ? Optional.empty()
            : Optional.of(index(content, IndexType.TRANSACTION)),
        index(content, IndexType.PRODUCER_SNAPSHOT),
        ByteBuffer.wrap(content.index(IndexType.LEADER_EPOCH)));
  }

  /// False across volumes, and where compaction has taken the file's name away or given it to
  /// another.
  private boolean link(DiskFile batches, Path to) {
    Path from = batches.path();
    try {
      return Files.size(Files.createLink(to, from)) == segment.segmentSizeInBytes()
          && from.equals(batches.path());
    } catch (IOException | UnsupportedOperationException _) {
      return false;
    }
  }

  private void copy(LentFile batches, Path to) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(COPY_BYTES);
    try (OutputStream out = Files.newOutputStream(to, StandardOpenOption.CREATE_NEW)) {
      for (int at = 0; at < segment.segmentSizeInBytes(); at += buffer.limit()) {
        batches.read(
            buffer.clear().limit(Math.min(COPY_BYTES, segment.segmentSizeInBytes() - at)), at);
        out.write(buffer.array(), 0, buffer.limit());
      }
    }
  }

  private Path index(SegmentContent content, IndexType type) throws IOException {
    long offset =
        type == IndexType.PRODUCER_SNAPSHOT ? segment.endOffset() + 1 : segment.startOffset();
    return Files.write(file(offset, SegmentContent.suffix(type)), content.index(type));
  }

  private Path file(long offset, String suffix) {
    return folder.resolve(String.format(Locale.ROOT, "%020d%s", offset, suffix));
  }

  @Override
  public void close() throws IOException {
    disk.deleteTree(folder);
  }
}
