package io.millrace.admin.group;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.client.Futures;
import io.millrace.admin.group.Arrivals.Waiting;
import io.millrace.admin.group.LagSnapshot.Arrival;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Gatherers;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;

/// Adds to a snapshot the timestamps of the records that its groups read next. The leaders read
/// them. Where they cannot, as in remote storage or in Apache Kafka, [Arrivals] estimates them.
/// Blocks.
public record UnreadTimes(ManagementClient management) {

  /// A request is one protocol string of at most 32,767 bytes.
  private static final int REQUEST_BYTES = 30_000;

  public LagSnapshot addTo(LagSnapshot lag) {
    List<NextRecord> next = new ArrayList<>();
    List<Arrival> times = new ArrayList<>();
    Set<TopicPartition> estimated = new HashSet<>();
    Set<Waiting> positions = lag.positions();
    int longest = positions.stream().mapToInt(it -> ApiJson.write(it).length()).max().orElse(0);
    int perRequest = Math.min(RecordTime.MAX_POSITIONS, REQUEST_BYTES / (longest + 1));
    try {
      for (List<Waiting> part :
          positions.stream().gather(Gatherers.<Waiting>windowFixed(perRequest)).toList()) {
        var request = new RecordTime.Request(part);
        for (RecordTime found : Futures.get(management.read(RecordTime.OPERATION, request))) {
          next.add(found.next());
          if (found.timestampMs() instanceof Long timeMs) {
            times.add(new Arrival(found.next().partition(), found.next().offset(), timeMs));
          } else {
            estimated.add(found.next().partition());
          }
        }
      }
    } catch (ApiException _) {
      // Without the leader's help, a transaction marker would count as an unread record.
      lag.groups().stream()
          .flatMap(group -> group.progress(lag.ranges()).partitions().stream())
          .filter(PartitionLag::hasUnreadRecord)
          .forEach(it -> estimated.add(it.partition()));
    }

    LagSnapshot known = lag.withNextRecords(next);
    LagSnapshot rest = known.restrictedTo(_ -> true, estimated::contains);
    times.addAll(0, new AdminLagReader(management::admin).withArrivals(rest).arrivals());
    return known.withArrivals(times);
  }
}
