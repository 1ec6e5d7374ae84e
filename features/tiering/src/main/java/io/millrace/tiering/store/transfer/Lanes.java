package io.millrace.tiering.store.transfer;

import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.tiering.store.StoreSettings;

/// The queues of one store. What hangs in one keeps nothing waiting in another.
///
/// @param chores deletions, listings and manifests, which no rate limits
/// @param probes must respond within seconds, even while thousands of partitions have chores
public record Lanes(Lane uploads, Lane downloads, Lane chores, Lane probes) {

  public static Lanes of(World world, StoreSettings settings) {
    EventLoop loop = world.dedicatedLoop("tier-store");
    int timeoutMs = settings.getInt(StoreSettings.TIMEOUT_MS);
    return new Lanes(
        new Lane(loop, world.clock(), 16, timeoutMs),
        new Lane(loop, world.clock(), 32, timeoutMs),
        new Lane(loop, world.clock(), 8, timeoutMs),
        new Lane(loop, world.clock(), 2, timeoutMs));
  }

  /// Sets the rates, in bytes a second.
  public void limit(long uploadRate, long downloadRate) {
    uploads.limit(uploadRate);
    downloads.limit(downloadRate);
  }
}
