package io.millrace.management.clients;

import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.report.ReaderPlace;
import io.millrace.runtime.Application;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;

/// What the brokers report about the partitions that [GroupHealth#topics] names.
///
/// @param logBytes local or remote, whichever is more
/// @param unfetched partitions of which the leader has sent no record to any consumer
/// @param readers consumers with a fetch session
public record LeaderReports(
    Map<TopicPartition, Long> logBytes,
    Set<TopicPartition> unfetched,
    Map<TopicPartition, List<ReaderPlace>> readers) {
  public static final LeaderReports NONE = new LeaderReports(Map.of(), Set.of(), Map.of());

  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /// Fetches name no group, so they are matched by their client id.
  boolean isFetching(GroupSnapshot.Member member, TopicPartition partition) {
    String clientId = Application.of("", member.client()).clientId();
    return readers.getOrDefault(partition, List.of()).stream()
        .anyMatch(it -> clientId.equals(it.clientId()) && it.idleNanos() < IDLE_NANOS);
  }
}
