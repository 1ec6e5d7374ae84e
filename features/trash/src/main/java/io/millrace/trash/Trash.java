package io.millrace.trash;

import io.millrace.directories.ClosedLog;
import io.millrace.directories.DeletionReason;
import io.millrace.directories.DirectoryTrash;
import io.millrace.directories.LogDirectories;
import io.millrace.directories.TrashHost;
import io.millrace.log.LogEnvironment;
import io.millrace.log.LogOpenState;
import io.millrace.log.LogReports;
import io.millrace.log.PartitionLog;
import io.millrace.log.budget.UnusedSpace;
import io.millrace.log.config.LogConfig;
import io.millrace.log.format.MalformedFileException;
import io.millrace.log.format.OffsetCheckpoint;
import io.millrace.log.history.TruncationDriver.Saved;
import io.millrace.log.history.TruncationReason;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.runtime.Disk;
import io.millrace.runtime.ShortageException;
import io.millrace.runtime.World;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The items of all log directories. Thread-safe. Methods that throw [IOException] block.
public final class Trash implements DirectoryTrash {
  private static final Logger LOG = LoggerFactory.getLogger("io.millrace.log.trash.Trash");
  private static final int MAX_REPORTED_EVICTIONS = 100;

  /// An [OffsetCheckpoint] that marks a [TrashCause#CONFLICT] in the data of releases before 0.4.
  private static final String CONFLICT_MARKER = "truncation-offset-checkpoint";

  /// Records that were deleted early, or never kept, for lack of space.
  public record Eviction(TopicPartition partition, long timeMs) {}

  /// Spares the tasks of each second a visit to all items of a directory.
  private record Summary(long reclaimableBytes, long maintenanceMs) {}

  final World world;
  final Disk disk;
  final TrashHost host;
  private final Map<Uuid, Set<TrashItem>> byTopic = new LinkedHashMap<>();
  private final ArrayDeque<Eviction> evictions = new ArrayDeque<>();
  private final Map<LogDirectory, Summary> summaries = new LinkedHashMap<>();
  private final Staging staging;
  private final LogEnvironment environment;
  final StrayLogs strays = new StrayLogs(this);
  final TrashRemoval removal = new TrashRemoval(this);
  private long evictionCount;
  private volatile TrashRules rules = TrashRules.NONE;
  private volatile @Nullable RemoteTrash remote;

  public Trash(World world, TrashHost host) {
    this.world = world;
    this.disk = world.disk();
    this.host = host;
    this.environment = new LogEnvironment(world, LogReports.NONE);
    this.staging = new Staging(this, world.clock().nanos());
  }

  /// @param directories of a running broker
  public static Trash of(LogDirectories directories) {
    return (Trash) directories.trash();
  }

  /// Before the logs are loaded.
  public void configure(TrashRules clusterRules) {
    rules = clusterRules;
  }

  public TrashRules rules() {
    return rules;
  }

  public void tierTo(RemoteTrash store) {
    remote = store;
  }

  public @Nullable RemoteTrash remote() {
    return remote;
  }

  @Override
  public Staging staging() {
    return staging;
  }

  @Override
  public void watch(HostedLog hosted) {
    hosted.trashable().listen(new LogTrash(this, hosted));
  }

  @Override
  public boolean prepareDeleted(HostedLog hosted, DeletionReason.TopicDeleted deletion)
      throws IOException {
    return LogTrash.of(hosted.trashable())
        .prepareDeleted(deletion.highWatermark(), deletion.inSync());
  }

  @Override
  public boolean keepDeleted(HostedLog hosted) throws IOException {
    return LogTrash.of(hosted.trashable()).keepDeleted();
  }

  @Override
  public boolean keepReassigned(
      HostedLog hosted, ClosedLog log, DeletionReason.Reassigned reassignment) throws IOException {
    return strays.keep(hosted, log, reassignment);
  }

  @Override
  public @Nullable Saved saveTail(OwnedLog source, long offset, TruncationReason reason)
      throws IOException {
    LogTrash log = LogTrash.of(source.hosted().trashable());
    TrashCause cause = TrashCause.of(reason);
    return cause.isPinned() || log.isEnabled()
        ? log.tails().save(source, offset, cause)
        : Saved.TRASH_DISABLED;
  }

  @Override
  public int uncleanEpoch(TopicIdPartition partition) {
    return rules.uncleanEpoch(partition);
  }

  /// The items in online directories.
  public synchronized List<TrashItem> items(Predicate<TrashNote> which) {
    return select(byTopic.values().stream().flatMap(Set::stream), which);
  }

  public synchronized List<TrashItem> itemsOf(Uuid topicId, Predicate<TrashNote> which) {
    return byTopic.get(topicId) instanceof Set<TrashItem> items
        ? select(items.stream(), which)
        : List.of();
  }

  List<TrashItem> itemsIn(LogDirectory directory) {
    return items(_ -> true).stream().filter(item -> item.directory() == directory).toList();
  }

  private static List<TrashItem> select(Stream<TrashItem> items, Predicate<TrashNote> which) {
    return items.filter(item -> item.directory().isOnline() && which.test(item.note())).toList();
  }

  /// As [#items], without those that are erased, or that an operator has removed. Blocks.
  public List<TrashItem> existing(Predicate<TrashNote> which) {
    return items(which).stream().filter(item -> !isErased(item.note()) && item.exists()).toList();
  }

  /// Whether the item only waits for [#maintain] to delete it.
  public boolean isErased(TrashNote note) {
    return removal.verdict(note) == Verdict.ERASE;
  }

  /// [TrashRules] may have erased items.
  public synchronized void onErasure() {
    summaries.clear();
  }

  /// Erases a topic's removed records in the journals and in files that wait for their deletion.
  /// Does not block.
  public void eraseRemains(String topic) {
    for (LogDirectory directory : host.directories()) {
      host.eraseJournal(directory);
      // Without a trash, files are deleted when Kafka deletes them.
      if (rules.retentionMs() > 0) {
        host.expedite(directory, topic);
      }
    }
  }

  @Override
  public List<Conflict> conflicts() {
    return items(note -> note.cause().isConflict()).stream()
        .filter(this::mayExist)
        .map(item ->
            new Conflict(
                item.note().partition().topicPartition(),
                item.folder(),
                item.note().extent().start(),
                item.note().cause() == TrashCause.REMOTE_CONFLICT))
        .toList();
  }

  private boolean mayExist(TrashItem item) {
    var exists = new AtomicBoolean(true);
    item.directory()
        .runUnlessHanging(host.workers(item.directory()), () -> exists.set(item.exists()));
    return exists.get();
  }

  /// Whether [#maintain] has nothing to do.
  public boolean isIdle() {
    return isEmpty() && staging.isIdle() && strays.isEmpty();
  }

  private synchronized boolean isEmpty() {
    return byTopic.isEmpty();
  }

  private synchronized void onChange(LogDirectory directory) {
    summaries.remove(directory);
  }

  private synchronized Summary summary(LogDirectory directory) {
    return summaries.computeIfAbsent(
        directory,
        _ -> {
          long bytes = 0;
          long maintenanceMs = Long.MAX_VALUE;
          for (TrashItem item : itemsIn(directory)) {
            TrashCause cause = item.note().cause();
            bytes += cause.isPinned() || cause == TrashCause.STAGED ? 0 : item.bytes();
            maintenanceMs =
                Math.min(
                    maintenanceMs, isErased(item.note()) ? Long.MIN_VALUE : item.maintenanceMs());
          }
          return new Summary(bytes, maintenanceMs);
        });
  }

  synchronized TrashItem add(LogDirectory directory, Path folder, TrashNote note) {
    TrashItem item = new TrashItem(disk, directory, folder, note, () -> onChange(directory));
    onChange(directory);
    byTopic.computeIfAbsent(note.partition().topicId(), _ -> new LinkedHashSet<>()).add(item);
    return item;
  }

  /// Adds an item with an empty folder.
  TrashItem create(LogDirectory directory, TrashNote note) throws IOException {
    Path folder = host.newFolder(directory, note.partition().topicPartition());
    try {
      disk.createDirectories(folder);
      NoteFile.append(disk, folder.resolve(TrashNote.FILE), note.fields());
    } catch (ShortageException e) {
      disk.deleteTree(folder);
      throw e;
    }
    return add(directory, folder, note);
  }

  @Override
  public void load(LogDirectory directory, Path folder) throws IOException {
    if (TrashNote.read(disk, folder) instanceof TrashNote note) {
      add(directory, folder, note);
      return;
    }
    try {
      // Earlier releases saved only batches, and no topic id.
      OffsetCheckpoint.read(disk, folder.resolve(CONFLICT_MARKER))
          .forEach((partition, offset) ->
              add(
                  directory,
                  folder,
                  TrashNote.of(
                      new TopicIdPartition(Uuid.ZERO_UUID, partition),
                      TrashCause.CONFLICT,
                      0,
                      TopicPolicy.Definition.UNKNOWN,
                      new LogExtent(offset, offset, offset, 0, new TreeMap<>()),
                      false)));
    } catch (MalformedFileException e) {
      LOG.warn("{} holds truncated records of an unknown partition", folder, e);
    }
  }

  @Override
  public void onUnassigned(
      Path folder, TopicPartition partition, LogOpenState state, long highWatermark) {
    strays.markIfMoved(folder, partition, state, highWatermark);
  }

  @Override
  public void addStray(LogDirectory directory, Path folder, TopicPartition partition) {
    if (!disk.exists(folder.resolve(TrashNote.FILE))) {
      strays.add(directory, folder, partition);
    }
  }

  @Override
  public void addMissed(
      LogDirectory directory, Path folder, TopicPartition partition, LogOpenState state)
      throws IOException {
    TrashRules.Deletion deletion = rules.deletion(state.topicId());
    if (deletion.isFinal()) {
      // A full disk must not evict other items while this space is still being freed.
      removal.delete(directory, folder, partition, TrashRemoval.AT_ONCE);
      return;
    }
    if (rules.retentionMs() == 0) {
      return;
    }
    try {
      StoredExtent stored = StoredExtent.read(disk, folder, state);
      TrashNote note =
          TrashNote.ofDeleted(
              new TopicIdPartition(state.topicId(), partition),
              deletion == TrashRules.Deletion.KEPT
                  ? TrashCause.TOPIC_DELETION
                  : TrashCause.MISSED_DELETION,
              definition(state.topicId()),
              world.clock().wallMs(),
              stored.extent(),
              false,
              stored.hasOpenTransactions());
      NoteFile.append(disk, folder.resolve(TrashNote.FILE), note.fields());
      TrashItem.syncFolder(disk, folder);
      add(directory, folder, note);
    } catch (IOException e) {
      LOG.warn("{} is kept, but cannot be restored from the trash: {}", folder, e.getMessage());
      strays.add(directory, folder, partition);
    }
  }

  PartitionLog open(Path folder, boolean tiered, LogOpenState state) throws IOException {
    return PartitionLog.open(
        environment,
        folder,
        LogConfig.DEFAULTS.with(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG, tiered),
        state);
  }

  TopicPolicy.Definition definition(Uuid topicId) {
    return rules.policy(topicId) instanceof TopicPolicy policy
        ? policy.definition()
        : TopicPolicy.Definition.UNKNOWN;
  }

  /// Takes an item off the list, and leaves its folder to the caller.
  ///
  /// @return false if another thread has taken it
  boolean take(TrashItem item) throws IOException {
    boolean taken = item.markRemoved();
    synchronized (this) {
      byTopic.computeIfPresent(
          item.note().partition().topicId(),
          (_, items) -> items.remove(item) && items.isEmpty() ? null : items);
      onChange(item.directory());
    }
    return taken && disk.exists(item.folder());
  }

  /// For a command, or for the restore or import that has staged the item.
  public void purge(TrashItem item) throws IOException {
    purge(List.of(item));
  }

  public void purge(List<TrashItem> items) throws IOException {
    removal.delete(items);
  }

  synchronized void onEvicted(LogDirectory directory, TopicPartition partition) {
    LOG.warn(
        "{} is nearly full: removed records of {} leave the trash early",
        directory.path(),
        partition);
    evictionCount++;
    evictions.add(new Eviction(partition, world.clock().wallMs()));
    if (evictions.size() > MAX_REPORTED_EVICTIONS) {
      evictions.remove();
    }
  }

  /// The latest ones within `trash.retention.ms`, since this broker's start.
  public synchronized List<Eviction> evictions() {
    return evictions.stream()
        .filter(it -> world.clock().wallMs() - it.timeMs < rules.retentionMs())
        .toList();
  }

  @Override
  public int recentEvictions() {
    return evictions().size();
  }

  public synchronized long evictionCount() {
    return evictionCount;
  }

  @Override
  public Map<Path, UnusedSpace.Entry> folders(LogDirectory directory) {
    Map<Path, UnusedSpace.Entry> folders = new TreeMap<>(strays.folders(directory));
    for (TrashItem item : itemsIn(directory)) {
      TrashCause cause = item.note().cause();
      UnusedSpace.Kind kind =
          cause == TrashCause.MISSED_DELETION
              ? UnusedSpace.Kind.MISSED_DELETION
              : cause.isConflict() ? UnusedSpace.Kind.CONFLICT : UnusedSpace.Kind.TRASH;
      folders.put(
          item.folder(),
          new UnusedSpace.Entry(kind, item.note().partition().topic(), item.name(), item.bytes()));
    }
    return folders;
  }

  @Override
  public long reclaimableBytes(LogDirectory directory) {
    return summary(directory).reclaimableBytes;
  }

  @Override
  public boolean reclaim(LogDirectory directory, long usableBytes) throws IOException {
    return removal.reclaim(directory, usableBytes);
  }

  /// Evicts, expires and syncs the items of a directory. Called every second. Blocks.
  public void maintain(LogDirectory directory, BooleanSupplier stopped) {
    long oldestMs =
        world.clock().finalExpiryMs() - Math.min(rules.retentionMs(), Verdict.STAGED_MS);
    try {
      reclaim(directory, 0);
      staging.finishAdoptions(directory);
      strays.expire(directory);
      if (summary(directory).maintenanceMs < oldestMs) {
        removal.expire(directory, stopped);
      }
    } catch (IOException e) {
      host.fail(directory, e);
    }
  }
}
