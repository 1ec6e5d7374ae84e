package io.millrace.metadata.config;

import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/// Who this node is, as its directories say.
///
/// @param metadataDirectory the directory that holds `__cluster_metadata-0`
/// @param logDirs the directories that hold partitions, usable or not
/// @param directoryIds every usable directory and its id, in the order of the configuration
public record NodeIdentity(
    String clusterId,
    int nodeId,
    Path metadataDirectory,
    List<Path> logDirs,
    Map<Path, Uuid> directoryIds) {

  public NodeIdentity {
    logDirs = List.copyOf(logDirs);
    directoryIds = Collections.unmodifiableMap(new LinkedHashMap<>(directoryIds));
  }

  /// The usable directories that hold partitions: not one that `metadata.log.dir` alone names.
  public Map<Path, Uuid> logDirectoryIds() {
    Map<Path, Uuid> ids = new LinkedHashMap<>(directoryIds);
    ids.keySet().retainAll(logDirs);
    return ids;
  }

  /// The id under which this node votes.
  public Uuid metadataDirectoryId() {
    Uuid id = directoryIds.get(metadataDirectory);
    if (id == null) {
      throw new IllegalStateException("no directory id for " + metadataDirectory);
    }
    return id;
  }
}
