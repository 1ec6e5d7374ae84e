package io.millrace.tiering.host;

import io.millrace.log.hosted.LogDirectory;
import io.millrace.runtime.World;
import java.util.LinkedHashMap;
import java.util.Map;

/// One lane per log directory, on which segments are verified before their upload. A monitor.
public final class UploadLanes {
  private final World world;
  private final Map<LogDirectory, TierLane> lanes = new LinkedHashMap<>();

  UploadLanes(World world) {
    this.world = world;
  }

  public synchronized TierLane of(LogDirectory directory) {
    return lanes.computeIfAbsent(
        directory, _ -> new TierLane(world.backgroundLoop("tier-upload-" + lanes.size())));
  }

  synchronized void close() {
    lanes.values().forEach(TierLane::close);
  }
}
