package io.millrace.log.compact;

import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.hosted.OwnedLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/// Compacts a log at once, on the calling thread.
public final class OnePass implements CompactionHost {

  private static final int PIECE_BYTES = 10_000;

  private final OwnedLog log;

  private OnePass(OwnedLog log) {
    this.log = log;
  }

  public static void over(OwnedLog log, long nowMs) throws IOException {
    LogCompaction pass = new LogCompaction(log, new OnePass(log), nowMs, new KeyTables(1 << 20));
    while (pass.step(PIECE_BYTES) >= 0) {}
  }

  @Override
  public List<OwnedLog> candidates(LogDirectory directory) {
    return List.of(log);
  }

  @Override
  public void storeRecoveryPoint(HostedLog hosted, long offset) {}

  @Override
  public void eraseJournal(LogDirectory directory) {}

  @Override
  public void storeCompacted(LogDirectory directory) {}

  @Override
  public void removeLater(LogDirectory directory, List<Path> files, long delayMs) {
    for (Path file : files) {
      try {
        Files.deleteIfExists(file);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public void suspect(TopicPartition partition, long offset) {
    throw new AssertionError(partition + " is rotten at " + offset);
  }

  @Override
  public void failed(LogDirectory directory, IOException cause) {
    throw new AssertionError(cause);
  }
}
