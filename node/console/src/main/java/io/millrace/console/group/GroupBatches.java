package io.millrace.console.group;

import io.millrace.admin.client.Futures;
import io.millrace.admin.group.GroupReader;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.report.CoordinatedGroup;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/// Reads all groups in small batches. One instance serves one refresh.
final class GroupBatches {
  private static final int TIMEOUT_MS = 5_000;

  /// A coordinator responds on an event loop that also serves producers.
  private static final int BATCH_SIZE = 50;

  private final Admin admin;
  private boolean omittedGroups;

  GroupBatches(Admin admin) {
    this.admin = admin;
  }

  /// Whether a request failed, so that the result may lack groups.
  boolean omittedGroups() {
    return omittedGroups;
  }

  /// Uses only Kafka's APIs, which brokers of every version support.
  List<GroupSnapshot> all() {
    try {
      var listed = admin.listGroups(new ListGroupsOptions().timeoutMs(TIMEOUT_MS));
      omittedGroups |= !Futures.get(listed.errors()).isEmpty();
      return read(GroupReader.consumers(Futures.get(listed.valid())), Map.of());
    } catch (ApiException _) {
      // The overview must still open: it reports the brokers that do not respond.
      omittedGroups = true;
      return List.of();
    }
  }

  /// Adds the members to the brokers' reports. Empty groups need no request.
  List<GroupSnapshot> complete(Collection<CoordinatedGroup> reported) {
    List<GroupSnapshot> groups = new ArrayList<>();
    Map<String, Map<TopicPartition, Long>> active = new HashMap<>();
    for (CoordinatedGroup group : reported) {
      if (group.state() == GroupState.EMPTY && group.type() != GroupType.SHARE) {
        groups.add(GroupSnapshot.empty(group.id(), group.type(), group.committed()));
      } else {
        active.put(group.id(), group.committed());
      }
    }
    groups.addAll(read(List.copyOf(active.keySet()), active));
    return groups;
  }

  private void onFailure(KafkaException failure) {
    omittedGroups |= !(failure instanceof GroupIdNotFoundException);
  }

  private List<GroupSnapshot> read(
      List<String> ids, Map<String, Map<TopicPartition, Long>> committed) {
    List<GroupSnapshot> groups = new ArrayList<>();
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
    int from = 0;
    while (from < ids.size()) {
      // A dead coordinator must not cost one time-out per batch.
      boolean late = System.nanoTime() - deadlineNanos > 0;
      int to = late ? ids.size() : Math.min(ids.size(), from + BATCH_SIZE);
      groups.addAll(
          new GroupReader(admin).read(ids.subList(from, to), committed, (_, e) -> onFailure(e)));
      from = to;
    }
    return groups;
  }
}
