package io.millrace.directories;

import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Records which replicas this node has created, and in which log directory. A start uses it to
/// distinguish a log that is missing from one that was never created.
///
/// Every directory holds the whole list ([InventoryFile]), so it also covers an absent disk. A
/// replica is listed only after its folder is durable: a power failure alone makes no log missing.
/// Outdated entries are harmless, since they carry the topic id and count only for replicas that
/// the metadata assigns to this node.
///
/// Thread-safe.
public final class ReplicaInventory {

  /// Changes within this time share one write.
  private static final long DELAY_NANOS = 100_000_000L;

  /// Large lists are written less often.
  private static final long DELAY_PER_REPLICA_NANOS = 50_000;

  private static final long RETRY_NANOS = 5_000_000_000L;

  private final World world;
  private final LogDirectories owner;

  /// Held during a write, and taken before `this`.
  private final Object writing = new Object();

  /// The content of the files at startup, until [#start].
  private final Map<LogDirectory, Map<TopicIdPartition, String>> stored = new LinkedHashMap<>();

  /// Listed replicas without an open log.
  private final Map<TopicIdPartition, String> unavailable = new LinkedHashMap<>();

  private boolean running;
  private boolean dirty;
  private int size;

  ReplicaInventory(World world, LogDirectories owner) {
    this.world = world;
    this.owner = owner;
  }

  /// Blocks.
  void read(LogDirectory directory) throws IOException {
    Map<TopicIdPartition, String> content = InventoryFile.read(world.disk(), directory.path());
    if (content != null) {
      synchronized (this) {
        stored.put(directory, content);
      }
    }
  }

  /// Whether the directory had a valid inventory at startup.
  public synchronized boolean wasFoundIn(LogDirectory directory) {
    return stored.containsKey(directory);
  }

  /// Whether the directory's own inventory listed the replica there at startup.
  synchronized boolean wasListedIn(LogDirectory directory, TopicIdPartition replica) {
    return directory.name().equals(stored.getOrDefault(directory, Map.of()).get(replica));
  }

  /// The directory that held the replica before this start; null if no inventory lists it.
  public synchronized @Nullable String formerDirectory(TopicIdPartition replica) {
    for (Map<TopicIdPartition, String> content : stored.values()) {
      String directory = content.get(replica);
      if (directory != null) {
        return directory;
      }
    }
    return null;
  }

  /// Keeps a replica listed although it has no open log.
  public synchronized void retain(TopicIdPartition replica, String directory) {
    unavailable.put(replica, directory);
  }

  /// Undoes [#retain].
  public synchronized void release(TopicIdPartition replica) {
    unavailable.remove(replica);
  }

  synchronized List<TopicPartition> retained() {
    return unavailable.keySet().stream().map(TopicIdPartition::topicPartition).toList();
  }

  /// Starts to maintain the files. All logs are loaded, and the missing ones retained.
  public synchronized void start() {
    running = true;
    Map<TopicIdPartition, String> content = content();
    if (!online().stream().allMatch(directory -> content.equals(stored.get(directory)))) {
      scheduleWrite(0);
    }
    stored.clear();
  }

  /// A log was created, moved or deleted.
  synchronized void onChange() {
    scheduleWrite(DELAY_NANOS + size * DELAY_PER_REPLICA_NANOS);
  }

  private synchronized void scheduleWrite(long delayNanos) {
    if (running && !dirty) {
      dirty = true;
      EventLoop loop = world.loops().getFirst();
      loop.execute(() -> loop.schedule(delayNanos, () -> world.workers().execute(this::write)));
    }
  }

  /// Writes pending changes, and nothing afterwards. Blocks.
  void close() {
    synchronized (this) {
      running = false;
    }
    write();
  }

  private void write() {
    synchronized (writing) {
      Map<TopicIdPartition, String> content;
      synchronized (this) {
        if (!dirty) {
          return;
        }
        dirty = false;
        content = content();
      }
      byte[] bytes = InventoryFile.encode(content);
      for (LogDirectory directory : online()) {
        if (!attempt(directory, () -> world.disk().syncDirectory(directory.path()))) {
          return;
        }
      }
      for (LogDirectory directory : online()) {
        attempt(
            directory,
            () -> world.disk().replace(directory.path().resolve(InventoryFile.NAME), bytes));
      }
    }
  }

  private boolean attempt(LogDirectory directory, LogDirectories.DiskStep step) {
    try {
      step.run();
      return true;
    } catch (IOException e) {
      owner.fail(directory, e);
      scheduleWrite(RETRY_NANOS);
      return false;
    }
  }

  private Map<TopicIdPartition, String> content() {
    Map<TopicIdPartition, String> content = new LinkedHashMap<>(unavailable);
    for (HostedLog log : owner.logs()) {
      content.put(new TopicIdPartition(log.topicId(), log.partition()), log.directory().name());
    }
    size = content.size();
    return content;
  }

  private List<LogDirectory> online() {
    return owner.directories().stream().filter(LogDirectory::isOnline).toList();
  }
}
