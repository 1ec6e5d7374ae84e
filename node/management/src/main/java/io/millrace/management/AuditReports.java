package io.millrace.management;

import io.millrace.admin.report.AuditTail;
import io.millrace.admin.report.BrokerReports;
import io.millrace.management.audit.AuditHistory;
import io.millrace.runtime.World;
import io.millrace.spi.management.OperationRegistry;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.KafkaStorageException;

/// Serves `audit-changes`. The first read may scan a gigabyte, so reads share one worker.
public final class AuditReports {
  private final World world;
  private final int nodeId;
  private final AuditHistory history;
  private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

  /// @param file empty if this broker has no audit file
  public AuditReports(World world, int nodeId, String file) {
    this.world = world;
    this.nodeId = nodeId;
    this.history = new AuditHistory(world.disk(), file);
  }

  public void register(OperationRegistry registry) {
    registry.perBroker(
        BrokerReports.AUDIT_CHANGES,
        request -> enqueue(request.position(nodeId)),
        (_, tail) -> tail);
  }

  private synchronized CompletableFuture<AuditTail> enqueue(long position) {
    CompletableFuture<AuditTail> tail = last.handleAsync((_, _) -> read(position), world.workers());
    last = tail.thenRun(() -> {});
    return tail;
  }

  AuditTail read(long position) {
    try {
      return history.read(position);
    } catch (IOException e) {
      throw new KafkaStorageException("cannot read the audit file: " + e.getMessage(), e);
    }
  }
}
