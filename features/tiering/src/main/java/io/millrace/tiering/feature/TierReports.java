package io.millrace.tiering.feature;

import io.millrace.admin.report.BrokerReports;
import io.millrace.admin.report.TieredPartition;
import io.millrace.admin.text.Redaction;
import io.millrace.spi.management.OperationRegistry;
import io.millrace.tiering.TierStatus;
import io.millrace.tiering.Tiering;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// Serves `tiered-partitions`.
///
/// @param tiering null on a broker without tiered storage, which reports an empty list
public record TierReports(@Nullable Tiering tiering) {

  /// A store may respond with a whole error page, for each of thousands of partitions.
  private static final int MAX_FAILURE_CHARACTERS = 500;

  public void register(OperationRegistry registry) {
    registry.perBrokerRows(BrokerReports.TIERED, _ -> report(), row -> row.id().topic());
  }

  private CompletionStage<List<TieredPartition>> report() {
    if (tiering == null) {
      return CompletableFuture.completedFuture(List.of());
    }
    CompletableFuture<List<TierStatus>> statuses = new CompletableFuture<>();
    tiering.status(statuses::complete);
    return statuses.thenApply(all -> all.stream().map(TierReports::row).toList());
  }

  private static TieredPartition row(TierStatus status) {
    String failure =
        Redaction.withoutSecrets(
            Objects.requireNonNullElse(
                status.readFailure(), Objects.requireNonNullElse(status.dutyFailure(), "")));
    return new TieredPartition(
        status.partition(),
        status.remoteBytes(),
        failure.substring(0, Math.min(failure.length(), MAX_FAILURE_CHARACTERS)),
        status.readFailure() != null);
  }
}
