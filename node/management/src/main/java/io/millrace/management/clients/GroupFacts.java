package io.millrace.management.clients;

import io.millrace.admin.group.GroupRebalances;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.group.PartitionLag;
import io.millrace.admin.text.ShellCommand;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One group in one measurement.
///
/// @param behind its partitions with lag
/// @param lastCommitMs 0 without offsets
record GroupFacts(
    GroupSnapshot group,
    List<PartitionLag> behind,
    @Nullable GroupRebalances rebalances,
    long lastCommitMs) {

  String id() {
    return group.id();
  }

  ShellCommand describe() {
    return new ShellCommand("group describe", group.id());
  }
}
