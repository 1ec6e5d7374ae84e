package io.millrace.trash;

import io.millrace.log.LogView;
import io.millrace.log.format.LogFiles;
import io.millrace.runtime.DiskFullException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The offset below which a log has gaps that its topic's established settings do not explain. Used
/// under the log's guard.
///
/// It is stored in the name of an empty file in the log's folder, because it matters most on a full
/// disk, and must be durable no later than the renames of compaction in that folder.
final class GapMarker {
  private static final Logger LOG = LoggerFactory.getLogger("io.millrace.log.trash.GapMarker");

  /// The offset, and the time of the last gap.
  private static final Pattern NAME = Pattern.compile("\\d+\\.gaps-(\\d{1,18})-(\\d{1,18})\\..*");

  private final Trash trash;
  private final LogView log;
  private long below;
  private @Nullable String fileName;

  GapMarker(Trash trash, LogView log) {
    this.trash = trash;
    this.log = log;
  }

  long below() {
    return below;
  }

  /// Ignores gaps whose records would have expired from the trash by now.
  void load(List<String> fileNames) {
    for (String name : fileNames) {
      Matcher marker = NAME.matcher(name);
      if (marker.matches()) {
        fileName = name;
        if (log.nowMs() - Long.parseLong(marker.group(2)) < trash.rules().retentionMs()) {
          assume(Long.parseLong(marker.group(1)));
        }
      }
    }
  }

  /// For gaps that a restart would infer again.
  void assume(long offset) {
    below = Math.max(below, offset);
  }

  /// Precedes a new gap below this offset.
  void record(long offset) throws IOException {
    assume(offset);
    String next = LogFiles.noteName("gaps-" + below + "-" + log.nowMs());
    Path file = log.dir().resolve(next);
    try {
      if (fileName == null || !trash.disk.exists(log.dir().resolve(fileName))) {
        trash.disk.open(file).release();
      } else if (!next.equals(fileName)) {
        trash.disk.rename(log.dir().resolve(fileName), file);
      }
      fileName = next;
    } catch (DiskFullException e) {
      LOG.warn("After a restart, the trash may not know that {} has gaps", log.dir(), e);
    }
  }

  void clear() throws IOException {
    if (fileName != null) {
      trash.disk.delete(log.dir().resolve(fileName));
    }
    fileName = null;
    below = 0;
  }
}
