package io.millrace.network.request.connection;

import io.millrace.runtime.Timer;
import org.jspecify.annotations.Nullable;

/// A request's wait for new metadata, which the next image or a timeout ends. After a timeout no
/// request of the connection waits for a while, so a client that asks the wrong broker pays once.
/// Confined to the connection's loop.
public final class MetadataWait {
  /// The result of a handler after [#tryBegin] has succeeded.
  public static final Progress WAIT = new Progress.Wait(Pause.METADATA);

  private static final long COOLDOWN_NANOS = 1_000_000_000L;

  private final Runnable wake;
  private final LoopContext context;
  private long allowedFromNanos;

  /// Spans all images that one request waits for.
  private @Nullable Timer timeout;

  public MetadataWait(RequestChannel connection) {
    this.wake = () -> connection.resume(Pause.METADATA);
    this.context = connection.context();
    this.allowedFromNanos = context.nanos();
  }

  /// @return whether the current request may wait
  public boolean tryBegin(long timeoutNanos) {
    if (context.nanos() - allowedFromNanos < 0) {
      return false;
    }
    if (timeout == null) {
      timeout = context.loop().schedule(timeoutNanos, this::onTimeout);
      context.metadataWaits().add(wake);
    }
    return true;
  }

  private void onTimeout() {
    allowedFromNanos = context.nanos() + COOLDOWN_NANOS;
    end();
    wake.run();
  }

  /// The request no longer needs metadata.
  public void end() {
    if (timeout != null) {
      timeout.cancel();
      timeout = null;
      context.metadataWaits().remove(wake);
    }
  }
}
