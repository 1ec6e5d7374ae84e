package org.apache.kafka.controller;

import io.millrace.runtime.EventLoop;
import io.millrace.runtime.PeriodicTask;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.metadata.NoOpRecord;
import org.apache.kafka.raft.MetadataLogConfig;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// Writes no-op records at Kafka's default interval, for brokers that have joined a standalone
/// node. Its controller has a longer interval, so they would consider their metadata stale.
public final class IdleRecords {
  private static final long INTERVAL_MS = MetadataLogConfig.METADATA_MAX_IDLE_INTERVAL_MS_DEFAULT;
  private static final List<ApiMessageAndVersion> NO_OP =
      List.of(new ApiMessageAndVersion(new NoOpRecord(), (short) 0));

  private final QuorumController controller;
  private final EventLoop loop;
  private final BooleanSupplier needed;
  private final PeriodicTask task = new PeriodicTask(INTERVAL_MS, this::write);

  public IdleRecords(QuorumController controller, EventLoop loop, BooleanSupplier needed) {
    this.controller = controller;
    this.loop = loop;
    this.needed = needed;
  }

  /// Writes records until they are no longer needed. Any thread.
  public void startIfNeeded() {
    if (needed.getAsBoolean() && task.start(loop)) {
      task.runSoon();
    }
  }

  private void write() {
    if (!controller.isActive() || !needed.getAsBoolean()) {
      task.stop();
      return;
    }
    controller.appendWriteEvent(
        "writeNoOpRecord", OptionalLong.empty(), () -> ControllerResult.of(NO_OP, null));
  }
}
