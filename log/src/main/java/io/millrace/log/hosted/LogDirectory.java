package io.millrace.log.hosted;

import java.nio.file.Path;
import org.apache.kafka.common.Uuid;

/// One entry of `log.dirs`. Thread-safe.
public final class LogDirectory {

  private static final long REPORT_NANOS = 60_000_000_000L;

  private final Path path;
  private final Uuid id;
  private volatile boolean online = true;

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

  public void takeOffline() {
    online = false;
  }
}
