package io.millrace.metadata.evidence;

import io.millrace.peer.PeerFailure;
import io.millrace.runtime.Backoff;
import io.millrace.runtime.Connection;
import io.millrace.runtime.ConnectionHandler;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.ReceiveBuffer;
import io.millrace.runtime.Timer;
import io.millrace.runtime.World;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Holds an idle connection to the listeners of other processes, to learn at once when one dies.
/// Works with any security protocol, since it sends nothing.
///
/// ```
/// CONNECTING --open-->         HELD
/// HELD       --closed-->       CONNECTING    at once; soon where it was held for less than RETRY_MS
/// CONNECTING --refused-->      the owner is told; CONNECTING again after RETRY_MS
/// CONNECTING --reset-->        CONNECTING again soon
/// CONNECTING --silence-->      CONNECTING again after SILENT_RETRY_MS
/// ```
///
/// While the kernel takes a process down, it may still take a connection in, and reset it. What is
/// there some milliseconds later is the truth: *soon* is SOON_MS the first time, twice as long each
/// time after it, and at most RETRY_MS where a connection came about, else SILENT_RETRY_MS.
///
/// Belongs to one connection loop.
public final class ProcessWatch {

  private static final int CONNECT_TIMEOUT_MS = 2_000;
  private static final long RETRY_MS = 50;
  private static final long SOON_MS = 3;
  private static final long SILENT_RETRY_MS = 500;

  /// @param epoch of a broker's registration, or of the quorum's leader
  public record Target(int nodeId, long epoch, String host, int port) {}

  /// Told when nobody listens there.
  @FunctionalInterface
  public interface OnRefused {
    /// @param wasHeld whether this watch had a connection before, which ended
    void refused(Target target, boolean wasHeld);
  }

  private final World world;
  private final EventLoop loop;
  private final OnRefused onRefused;
  private final Map<Target, Watch> watches = new LinkedHashMap<>();
  private boolean closed;

  public ProcessWatch(World world, EventLoop loop, OnRefused onRefused) {
    this.world = world;
    this.loop = loop;
    this.onRefused = onRefused;
  }

  /// Keeps the connections of the targets that were already watched.
  public void watchOnly(List<Target> targets) {
    for (Watch watch : List.copyOf(watches.values())) {
      if (!targets.contains(watch.target)) {
        watches.remove(watch.target);
        watch.stop();
      }
    }
    for (Target target : targets) {
      if (!closed && !watches.containsKey(target)) {
        var watch = new Watch(target);
        watches.put(target, watch);
        watch.connect();
      }
    }
  }

  /// Whether the node is watched, and has closed no connection since it last accepted one.
  public boolean hasSeenNoClose(int nodeId) {
    return watches.values().stream()
        .anyMatch(it -> it.target.nodeId == nodeId && (!it.wasHeld || it.connection != null));
  }

  public void close() {
    closed = true;
    watchOnly(List.of());
  }

  /// One connection or attempt at a time.
  private final class Watch implements ConnectionHandler {
    private final Target target;
    private @Nullable Connection connection;
    private Timer retry = () -> {};
    private long sinceNanos;
    private int retries;
    private boolean wasHeld;
    private boolean stopped;

    Watch(Target target) {
      this.target = target;
    }

    private void connect() {
      sinceNanos = world.clock().nanos();
      world.network().connect(loop, target.host, target.port, CONNECT_TIMEOUT_MS, this);
    }

    private void connectAfter(long delayMs) {
      retry = loop.schedule(delayMs * 1_000_000, this::connect);
    }

    private void stop() {
      stopped = true;
      retry.cancel();
      if (connection != null) {
        connection.close();
      }
    }

    @Override
    public void onOpen(Connection opened) {
      connection = opened;
      sinceNanos = world.clock().nanos();
      wasHeld = true;
      if (stopped) {
        opened.close();
      }
    }

    @Override
    public int onReceive(ReceiveBuffer in) {
      in.readIndex(in.writeIndex());
      return 0;
    }

    @Override
    public void onReceiveComplete() {}

    @Override
    public void onWritable() {}

    @Override
    public void onClose(@Nullable Throwable cause) {
      boolean wasOpen = connection != null;
      connection = null;
      if (stopped) {
        return;
      }
      if (!wasOpen && PeerFailure.whileConnecting(cause).kind() == PeerFailure.Kind.REFUSED) {
        connectAfter(RETRY_MS);
        onRefused.refused(target, wasHeld);
      } else if (world.clock().nanos() - sinceNanos < RETRY_MS * 1_000_000) {
        connectAfter(new Backoff(SOON_MS, wasOpen ? RETRY_MS : SILENT_RETRY_MS).delayMs(retries++));
      } else if (wasOpen) {
        retries = 0;
        connect();
      } else {
        connectAfter(SILENT_RETRY_MS);
      }
    }
  }
}
