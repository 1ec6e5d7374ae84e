package io.millrace.log.hosted;

import io.millrace.runtime.DiskMonitor;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.Uuid;

/// One entry of `log.dirs`. Thread-safe.
public final class LogDirectory {

  private static final long REPORT_NANOS = 60_000_000_000L;

  private final Path path;
  private final Uuid id;
  private volatile boolean online = true;
  private volatile boolean awaitsBursts;
  private volatile DiskMonitor monitor = DiskMonitor.NONE;
  private final Set<Impairment> impairments = new CopyOnWriteArraySet<>();
  private volatile Runnable impairmentListener = () -> {};

  /// When a shortage was reported last; 0 for never.
  private long reportedNanos;

  public LogDirectory(Path path, Uuid id) {
    this.path = path;
    this.id = id;
  }

  public Path path() {
    return path;
  }

  /// The absolute path, as DescribeLogDirs reports it.
  public String name() {
    return path.toAbsolutePath().toString();
  }

  /// `directory.id` of its `meta.properties`.
  public Uuid id() {
    return id;
  }

  /// Goes false once, for good, at the first I/O error.
  public boolean isOnline() {
    return online;
  }

  /// Whether a shortage is to be reported: what is tried every few seconds fails as often.
  public synchronized boolean isNews(long nanos) {
    boolean news = reportedNanos == 0 || nanos - reportedNanos >= REPORT_NANOS;
    if (news) {
      reportedNanos = nanos;
    }
    return news;
  }

  public DiskMonitor monitor() {
    return monitor;
  }

  public void setMonitor(DiskMonitor observing) {
    monitor = observing;
  }

  /// Whether its journal waits a moment for further appends, which should then not be held back.
  public boolean awaitsBursts() {
    return awaitsBursts;
  }

  public void setAwaitsBursts(boolean awaits) {
    awaitsBursts = awaits;
  }

  public boolean isImpaired() {
    return !impairments.isEmpty();
  }

  public boolean has(Impairment impairment) {
    return impairments.contains(impairment);
  }

  /// Starts or ends an impairment. Idempotent. The caller provides the hysteresis.
  public void setImpaired(Impairment impairment, boolean impaired) {
    if (impaired ? impairments.add(impairment) : impairments.remove(impairment)) {
      impairmentListener.run();
    }
  }

  /// @param listener runs on the thread that makes a change, and must not block
  public void onImpairmentChange(Runnable listener) {
    impairmentListener = listener;
  }

  public void takeOffline() {
    online = false;
  }

  /// Runs a task that calls this disk, and waits for it unless the disk hangs.
  ///
  /// @return false if the task was skipped or is still running
  public boolean runUnlessHanging(Executor executor, Runnable task) {
    BooleanSupplier hangs = () -> has(Impairment.STALLED) || monitor().isBlocked();
    return !hangs.getAsBoolean() && monitor().runOrDetach(executor, task, hangs);
  }
}
