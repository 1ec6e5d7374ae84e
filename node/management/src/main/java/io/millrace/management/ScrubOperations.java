package io.millrace.management;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.report.ScrubStatus;
import io.millrace.admin.report.ScrubStatus.ScrubTargets;
import io.millrace.directories.LogDirectories;
import io.millrace.directories.scrub.ScrubProgress;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.spi.management.BrokerFanOut;
import io.millrace.spi.management.ChangeHandler;
import io.millrace.spi.management.OperationContext;
import io.millrace.spi.management.OperationRegistry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;

/// Serves `scrub` and `scrub/start`.
public record ScrubOperations(
    LogDirectories logs, BrokerFanOut brokers, Supplier<MetadataImage> image)
    implements ChangeHandler<ScrubTargets, ScrubTargets> {
  private static final Operation<ScrubTargets, ClusterReport<Boolean>> START_LOCAL =
      Operation.internal("scrub/start/local", ScrubTargets.class, new TypeReference<>() {});

  public void register(OperationRegistry registry) {
    registry.perBroker(
        ScrubStatus.OPERATION,
        _ ->
            CompletableFuture.completedFuture(
                logs.directories().stream().map(this::status).toList()),
        (_, status) -> status);
    registry.change(ScrubStatus.START, this);
    registry.read(START_LOCAL, (_, targets) -> start(targets).thenApply(brokers::ownReport));
  }

  private ScrubStatus status(LogDirectory directory) {
    ScrubProgress progress = logs.scrubber().progress(directory);
    return new ScrubStatus(
        directory.name(),
        directory.isOnline(),
        progress.running(),
        progress.remainingBytes(),
        progress.completedMs());
  }

  private CompletionStage<Boolean> start(ScrubTargets targets) {
    boolean selected = targets.broker().stream().anyMatch(brokers::isSelf);
    if (selected) {
      logs.scrubber().requestPass();
    }
    return CompletableFuture.completedFuture(selected);
  }

  @Override
  public CompletionStage<ScrubTargets> plan(OperationContext context, ScrubTargets request) {
    List<Integer> running =
        image.get().cluster().brokers().values().stream()
            .filter(it -> !it.fenced())
            .map(BrokerRegistration::id)
            .sorted()
            .toList();
    for (int broker : request.broker()) {
      if (!running.contains(broker)) {
        throw new InvalidRequestException(
            "Broker " + broker + " is not running. Running brokers: " + running);
      }
    }
    return CompletableFuture.completedFuture(
        new ScrubTargets(
            running.stream()
                .filter(id -> request.broker().isEmpty() || request.broker().contains(id))
                .toList()));
  }

  @Override
  public CompletionStage<?> apply(OperationContext context, String id, ScrubTargets plan) {
    return brokers
        .collect(START_LOCAL, plan, this::start)
        .thenAccept(report -> {
          for (int broker : plan.broker()) {
            if (report.unavailable().get(broker) instanceof String reason) {
              throw new BrokerNotAvailableException(
                  "Broker " + broker + " has not started its scrub: " + reason);
            }
          }
        });
  }

  @Override
  public AuditEntry auditEntry(ScrubTargets request) {
    return new AuditEntry(
        ResourceType.CLUSTER,
        Resource.CLUSTER_NAME,
        "scrub of " + (request.broker().isEmpty() ? "all brokers" : "brokers " + request.broker()));
  }
}
