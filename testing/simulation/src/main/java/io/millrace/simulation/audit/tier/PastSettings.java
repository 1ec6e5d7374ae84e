package io.millrace.simulation.audit.tier;

import io.millrace.log.config.LogConfig;

/// The strictest cleanup settings that any replica of a partition has had.
public final class PastSettings {
  boolean compacted;
  long tombstoneMs = Long.MAX_VALUE;
  long retentionMs = Long.MAX_VALUE;
  long retentionBytes = Long.MAX_VALUE;

  /// Disabling tiering permits the deletion of all remote records.
  boolean tieringWasDisabled;

  private boolean tiered;

  public void add(LogConfig config) {
    if (config.compact()) {
      compacted = true;
      tombstoneMs = Math.min(tombstoneMs, config.compaction().tombstoneMs());
    }
    if (config.delete() && config.retentionMs() >= 0) {
      retentionMs = Math.min(retentionMs, config.retentionMs());
    }
    if (config.delete() && config.retentionBytes() >= 0) {
      retentionBytes = Math.min(retentionBytes, config.retentionBytes());
    }
    tieringWasDisabled |= tiered && !config.tier().enabled();
    tiered |= config.tier().enabled();
  }

  public boolean wasTiered() {
    return tiered;
  }

  public boolean wasTieringDisabled() {
    return tieringWasDisabled;
  }

  public boolean hadShortRetention() {
    return retentionBytes < Long.MAX_VALUE || retentionMs < LogConfig.DEFAULTS.retentionMs();
  }

  public boolean wasCompacted() {
    return compacted;
  }
}
