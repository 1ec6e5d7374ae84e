package io.millrace.sharing.session;

import io.millrace.replication.partition.Partition;
import io.millrace.runtime.budget.Charge;
import io.millrace.sharing.ShareLimits;
import io.millrace.sharing.partition.ShareLoop;
import io.millrace.sharing.partition.SharePartition;
import io.millrace.sharing.window.ShareSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The sessions and share-partitions of one group on this broker.
final class LocalGroup {
  final Map<String, ShareSession> sessions = new LinkedHashMap<>();

  private final Map<PartitionId, SharePartition> partitions = new LinkedHashMap<>();
  private final ShareLoop loop;
  private final String id;
  private final Runnable onEmpty;

  private ShareSettings settings;

  LocalGroup(ShareLoop loop, String id, Runnable onEmpty) {
    this.loop = loop;
    this.id = id;
    this.onEmpty = onEmpty;

    this.settings = loop.context().settings().apply(id);
  }

  /// Changes only between steps of the loop, in [#refreshSettings].
  ShareSettings settings() {
    return settings;
  }

  void refreshSettings() {
    ShareSettings previous = settings;
    settings = loop.context().settings().apply(id);
    if (!settings.queue().equals(previous.queue())) {
      partitions().forEach(SharePartition::onQueueSettingsChanged);
    }
  }

  List<SharePartition> partitions() {
    return List.copyOf(partitions.values());
  }

  @Nullable SharePartition loaded(PartitionId partition) {
    return partitions.get(partition);
  }

  /// Returns null if the broker has reached its limit of share-partitions.
  @Nullable SharePartition load(PartitionId partition, Partition leader, Charge session) {
    if (!partitions.containsKey(partition)) {
      ShareLimits limits = loop.context().limits();
      Charge charge = session.openIn(limits.sharePartitions());
      if (!charge.tryAdd(ShareLimits.SHARE_PARTITION_BYTES)) {
        charge.close();
        return null;
      }
      partitions.put(
          partition,
          new SharePartition(
              loop,
              id,
              leader,
              this::settings,
              session.openIn(limits.ranges()),
              () -> {
                partitions.remove(partition);
                charge.close();
                removeIfEmpty();
              }));
    }
    return partitions.get(partition);
  }

  void removeIfEmpty() {
    if (sessions.isEmpty() && partitions.isEmpty()) {
      onEmpty.run();
    }
  }
}
