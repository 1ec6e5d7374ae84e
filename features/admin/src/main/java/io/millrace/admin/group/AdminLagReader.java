package io.millrace.admin.group;

import io.millrace.admin.client.Futures;
import io.millrace.admin.topic.LogRange;
import io.millrace.admin.topic.PartitionOffsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/// Builds a [LagSnapshot] with Kafka's APIs alone: for Apache Kafka, earlier releases, and users
/// who may not describe the cluster. Blocks; one thread at a time.
public final class AdminLagReader {
  private static final int TIMEOUT_MS = 4_000;

  private final Supplier<Admin> admin;
  private final Arrivals arrivals = new Arrivals(this::firstSince);

  public AdminLagReader(Supplier<Admin> admin) {
    this.admin = admin;
  }

  /// @param ranges omits the partitions whose range is unknown
  public LagSnapshot read(Function<Set<TopicPartition>, Map<TopicPartition, LogRange>> ranges) {
    var listed = admin.get().listGroups(new ListGroupsOptions().timeoutMs(TIMEOUT_MS));
    List<KafkaException> failures = new ArrayList<>();
    List<GroupSnapshot> groups =
        new GroupReader(admin.get())
            .read(
                GroupReader.consumers(Futures.get(listed.valid())),
                (_, failure) -> failures.add(failure));
    failures.removeIf(GroupIdNotFoundException.class::isInstance);
    var snapshot =
        new LagSnapshot(
            failures.isEmpty() && Futures.get(listed.errors()).isEmpty(),
            failures.size(),
            groups,
            List.of(),
            ranges.apply(GroupSnapshot.partitions(groups)));
    return withArrivals(snapshot);
  }

  LagSnapshot withArrivals(LagSnapshot snapshot) {
    // The lookups block, so they have ended when this returns.
    var _ =
        arrivals.update(snapshot, System.currentTimeMillis(), Arrivals.INTERACTIVE_TOLERANCE_MS);
    return arrivals.addTo(snapshot, Arrivals.INTERACTIVE_TOLERANCE_MS);
  }

  private CompletableFuture<Map<TopicPartition, Long>> firstSince(
      Map<TopicPartition, Long> timesMs) {
    return CompletableFuture.completedFuture(
        PartitionOffsets.ask(
                admin.get(),
                timesMs.keySet(),
                it -> OffsetSpec.forTimestamp(Objects.requireNonNull(timesMs.get(it))),
                new ListOffsetsOptions().timeoutMs(TIMEOUT_MS))
            .offsets());
  }
}
