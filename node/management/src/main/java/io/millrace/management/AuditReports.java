package io.millrace.management;

import io.millrace.admin.report.AuditTail;
import io.millrace.admin.report.BrokerReports;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.World;
import io.millrace.spi.management.OperationRegistry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.KafkaStorageException;

/// Serves `audit-changes`.
///
/// @param file empty if this broker has no audit file
public record AuditReports(World world, int nodeId, String file) {

  private static final int MAX_BYTES = 1 << 20;

  public void register(OperationRegistry registry) {
    registry.perBroker(
        BrokerReports.AUDIT_CHANGES,
        request ->
            CompletableFuture.supplyAsync(() -> read(request.position(nodeId)), world.workers()),
        (_, tail) -> tail);
  }

  /// Reads complete lines. A file that ends before `position` was rotated, and is read from its
  /// start.
  AuditTail read(long position) {
    if (file.isEmpty() || !world.disk().exists(Path.of(file))) {
      return new AuditTail(position, List.of());
    }
    try {
      DiskFile in = world.disk().openForRead(Path.of(file));
      try {
        return read(in, position);
      } finally {
        in.release();
      }
    } catch (IOException e) {
      throw new KafkaStorageException("cannot read the audit file: " + e.getMessage(), e);
    }
  }

  private static AuditTail read(DiskFile in, long position) throws IOException {
    long size = in.size();
    long from = Math.max(position > size ? 0 : position, size - MAX_BYTES);
    byte[] bytes = new byte[(int) (size - from)];
    int end = Math.max(0, in.read(ByteBuffer.wrap(bytes), from));
    while (end > 0 && bytes[end - 1] != '\n') {
      end--;
    }
    return new AuditTail(
        from + end,
        new String(bytes, 0, end, StandardCharsets.UTF_8)
            .lines()
            .filter(line -> line.startsWith("{") && line.contains("\"event\":\"change\""))
            .toList());
  }
}
