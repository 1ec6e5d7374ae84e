package io.millrace.metadata.recovery;

import io.millrace.metadata.format.MetaPropertiesFile;
import io.millrace.metadata.raft.MetadataLog;
import io.millrace.metadata.stored.StoredImage;
import io.millrace.metadata.stored.StoredQuorum;
import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.jspecify.annotations.Nullable;

/// The metadata log of a stopped controller or broker, including its uncommitted end.
///
/// @param owner null if the folder was copied without its `meta.properties`
public record SurvivingLog(
    Path folder, @Nullable MetaPropertiesFile owner, StoredQuorum quorum, MetadataImage image) {

  /// Blocks.
  ///
  /// @param path the log's folder, or the directory that contains `__cluster_metadata-0`
  static SurvivingLog read(Disk disk, Path path) throws IOException {
    Path folder =
        disk.exists(path.resolve(MetadataLog.FOLDER)) ? path.resolve(MetadataLog.FOLDER) : path;
    return new SurvivingLog(
        folder,
        ownerOf(disk, folder.resolveSibling(".").normalize()),
        StoredQuorum.readFolder(disk, folder),
        StoredImage.readFolder(disk, folder));
  }

  static @Nullable MetaPropertiesFile ownerOf(Disk disk, Path directory) throws IOException {
    try {
      return MetaPropertiesFile.read(disk, directory);
    } catch (MetaPropertiesFile.Malformed e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /// Orders logs as Raft does.
  public OffsetAndEpoch end() {
    return quorum.extent().end();
  }

  boolean isEmpty() {
    return image.features().metadataVersion().isEmpty();
  }
}
