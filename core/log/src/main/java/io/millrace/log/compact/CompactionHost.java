package io.millrace.log.compact;

import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.hosted.OwnedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/// The directories whose logs are compacted. Called on workers.
public interface CompactionHost {

  /// The logs of a directory that may need compaction. One call per directory at a time.
  List<OwnedLog> candidates(LogDirectory directory);

  /// Checkpoints the recovery points, unless that of this log has reached `offset`. Blocks.
  void storeRecoveryPoint(HostedLog log, long offset) throws IOException;

  /// Writes down how far the logs of a directory are compacted. Blocks.
  void storeCompacted(LogDirectory directory) throws IOException;

  /// Deletes files that were exchanged, after a while.
  void removeLater(LogDirectory directory, List<Path> files, long delayMs);

  /// Overwrites the journal's copies of all records so far. Does not block.
  void eraseJournal(LogDirectory directory);

  /// What lies there does not hold its checksum.
  void suspect(TopicPartition partition, long offset);

  /// A disk did not answer, or is full.
  void failed(LogDirectory directory, IOException cause);
}
