package io.millrace.management;

import io.millrace.admin.report.CapacityStatus;
import io.millrace.directories.LogDirectories;
import io.millrace.log.budget.DirectorySpace;
import io.millrace.log.budget.UnusedSpace;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.replication.Partitions;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.Workers;
import io.millrace.runtime.budget.Budgets;
import io.millrace.spi.management.OperationRegistry;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/// Serves `capacity` from cached measurements, and a listing of each directory.
public record CapacityReports(Partitions partitions, Budgets budgets, Workers workers) {
  public void register(OperationRegistry registry) {
    registry.perBroker(
        CapacityStatus.OPERATION,
        _ -> CompletableFuture.supplyAsync(() -> status(partitions.directories()), workers),
        (context, status) -> status.restrictedTo(context::seesTopic));
  }

  private CapacityStatus status(LogDirectories logs) {
    return new CapacityStatus(
        logs.directories().stream()
            .filter(LogDirectory::isOnline)
            .map(directory -> describe(directory, logs.of(directory).space()))
            .toList(),
        logs.producerBudget().usedBytes(),
        logs.producerBudget().limitBytes(),
        led(partition -> !partition.hosted().log().usage().admitsNewProducer()),
        logs.trash().recentEvictions(),
        budgets.usage());
  }

  private CapacityStatus.Space describe(LogDirectory directory, DirectorySpace space) {
    return new CapacityStatus.Space(
        directory.name(),
        space.freeBytes(),
        space.floorBytes(),
        space.needsHandover(),
        space.isFull(),
        space.secondsUntilFull(),
        space.isFull() ? led(it -> it.hosted().directory() == directory) : List.of(),
        partitions.directories().of(directory).unusedSpace().stream()
            .map(it ->
                new CapacityStatus.Unused(
                    it.kind() == UnusedSpace.Kind.LAST_COPY
                        ? "stray"
                        : it.kind().name().toLowerCase(Locale.ROOT),
                    it.topic(),
                    it.example(),
                    it.bytes()))
            .toList());
  }

  private List<TopicPartition> led(Predicate<Partition> selected) {
    return partitions.table().partitions().stream()
        .filter(partition -> partition.isLeader() && selected.test(partition))
        .map(Partition::topicPartition)
        .toList();
  }
}
