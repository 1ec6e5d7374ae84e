package io.millrace.directories;

import io.millrace.directories.scrub.Scrubber;
import io.millrace.log.LogEnvironment;
import io.millrace.log.LogOpenState;
import io.millrace.log.PartitionLog;
import io.millrace.log.budget.ProducerBudget;
import io.millrace.log.compact.Compactor;
import io.millrace.log.config.LogConfig;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.hosted.LogOwner;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.ShortageException;
import io.millrace.runtime.Workers;
import io.millrace.runtime.World;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All log directories of a node: their locks and identities, the logs in them, the checkpoint
/// files, and the duties in the background (flush, checkpoints, retention, deletion).
///
/// Life: [#open] takes the locks and reads every `meta.properties`, which must be there; [#load]
/// opens the logs, when the metadata says which belong here; [#start] begins the duties; [#close]
/// leaves the directories clean.
///
/// Any thread may ask for a log; the logs themselves are used under their owners' guards. Methods
/// that say "blocks" belong on workers or on a loop that may block.
public final class LogDirectories {

  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.log.directory.LogDirectories");

  /// Three compactions, the scrub and three rounds of flushes leave one thread for short jobs.
  private static final int WORKERS_PER_DIRECTORY = 8;

  private final World world;
  private final Map<LogDirectory, Workers> workers = new LinkedHashMap<>();
  private final LogDirectoriesConfig config;
  private final LogDirectoryListener listener;
  private final List<LogDirectory> directories;
  private final DirectoryLocks locks;
  private final Map<LogDirectory, DirectoryServices> services = new LinkedHashMap<>();
  private final BootNotes notes;
  private final FolderRemoval removal;
  private final FutureLogs futures;
  private final ProducerBudget producerBudget;
  private final Scrubber scrubber;
  private final Compactor compactor;
  private final LogTable table;
  private final ReplicaInventory inventory;
  private final UnlistedLogs unlisted;
  private volatile DirectoryTrash trash = DirectoryTrash.NONE;
  private volatile boolean closing;

  private LogDirectories(
      World world, LogDirectoriesConfig config, LogDirectoryListener listener, DirectoryLocks locks)
      throws IOException {
    this.world = world;
    this.config = config;
    this.listener = listener;
    this.directories = locks.directories();
    for (LogDirectory directory : directories) {
      workers.put(
          directory, world.dedicatedWorkers("directory-" + workers.size(), WORKERS_PER_DIRECTORY));
    }
    this.table = new LogTable(this.directories);
    for (LogDirectory directory : directories) {
      directory.setMonitor(
          world.disk().monitor(directory.path(), new DirectoryOwner(this, directory)));
    }
    this.locks = locks;

    this.unlisted = new UnlistedLogs(world.disk());
    this.inventory = new ReplicaInventory(world, this);
    this.notes = new BootNotes(world.disk(), this.directories);
    this.removal = new FolderRemoval(world, this::workers, this::fail, this::isClosing);
    this.futures = new FutureLogs(world.disk(), this, removal);
    this.producerBudget =
        config.budgets().producerBudget(world.budgets(), world.memory().heapBytes());
    for (LogDirectory directory : directories) {
      services.put(directory, new DirectoryServices(world, config, this, directory, removal));
    }
    this.scrubber =
        new Scrubber(
            world,
            config.scrub(),
            workers,
            this::owned,
            partition -> LogEntry.target(entry(partition)),
            this::fail);
    this.compactor =
        new Compactor(world, config.compactor(), workers, new CompactionDuty(this, removal));
  }

  /// Takes the lock of every directory and reads its identity. A directory that cannot be used
  /// starts offline, unless none is left. Blocks.
  ///
  /// @throws IOException when every directory failed, or one is locked by another process
  public static LogDirectories open(
      World world, LogDirectoriesConfig config, LogDirectoryListener listener) throws IOException {
    return new LogDirectories(
        world, config, listener, DirectoryLocks.acquire(world.disk(), config.logDirs()));
  }

  /// In the order of `log.dirs`; those that could not be read have a zero id.
  public List<LogDirectory> directories() {
    return directories;
  }

  /// The online directory with this id, or null.
  public @Nullable LogDirectory directory(Uuid id) {
    for (LogDirectory directory : directories) {
      if (directory.id().equals(id) && directory.isOnline()) {
        return directory;
      }
    }
    return null;
  }

  /// The directory with this absolute path, or null.
  public @Nullable LogDirectory directory(String path) {
    for (LogDirectory directory : directories) {
      if (directory.path().toAbsolutePath().toString().equals(path)) {
        return directory;
      }
    }
    return null;
  }

  /// What the start has found damaged of a log is repaired ([io.millrace.log.LogReports#mended]).
  /// Any thread, also under a guard: a worker notes it.
  public void mended(Path log) {
    for (LogDirectory directory : directories) {
      if (directory.path().equals(log.getParent())) {
        world.workers().execute(() -> notes.onMended(directory, log));
      }
    }
  }

  boolean isClosing() {
    return closing;
  }

  public BootNotes notes() {
    return notes;
  }

  /// What logs report to be written into the checkpoints at once. For [LogEnvironment]s of logs
  /// that live here.
  public void lowerRecoveryPoint(PartitionLog log) throws IOException {
    TopicPartition partition = partitionOf(log.dir());
    for (LogDirectory directory : directories) {
      if (partition != null && directory.path().equals(log.dir().getParent())) {
        checkpoints(directory).lower(partition, log);
      }
    }
  }

  /// Opens every log found, several at a time on workers, then calls `done` on `loop`: with the
  /// logs, or with what went wrong. Folders that `verdict` does not want are renamed to `-stray`.
  /// The markers of a clean shutdown are removed before the first log is opened.
  public void load(
      LogEnvironment environment,
      Function<String, LogConfig> configOfTopic,
      Verdict verdict,
      EventLoop loop,
      BiConsumer<List<HostedLog>, @Nullable IOException> done) {
    new DirectoryLoad(world, config, this, environment, configOfTopic, verdict, removal)
        .run(loop, done);
  }

  /// Whether a folder found on disk belongs here.
  @FunctionalInterface
  public interface Verdict {
    boolean belongsHere(TopicPartition partition, Uuid topicId, LogDirectory directory);

    /// Whether the metadata may be older than the logs. Its in-sync replicas then prove nothing,
    /// and a folder that it does not list may be the only copy.
    default boolean isRestored() {
      return false;
    }

    /// The id that the topic of this name has now; [Uuid#ZERO_UUID] where there is none.
    default Uuid idOf(String topic) {
      return Uuid.ZERO_UUID;
    }
  }

  void register(HostedLog hosted, @Nullable LogOwner owner) {
    DirectoryServices home = of(hosted.directory());
    trash.watch(hosted);
    hosted.log().pace().join(home.backlog());
    LogEntry entry = new LogEntry(hosted, home.journal);
    entry.owner = owner;
    table.put(entry);
    Runnable onActive = () -> home.duties.active().add(entry);
    hosted.log().usage().join(home.space(), producerBudget, hosted.partition().topic(), onActive);
    inventory.onChange();
  }

  public DirectoryServices of(LogDirectory directory) {
    return Objects.requireNonNull(services.get(directory));
  }

  DirectoryCheckpoints checkpoints(LogDirectory directory) {
    return of(directory).checkpoints;
  }

  public LogTable table() {
    return table;
  }

  public ProducerBudget producerBudget() {
    return producerBudget;
  }

  /// The threads for blocking calls on this directory. A disk that hangs blocks no others.
  public Workers workers(LogDirectory directory) {
    return Objects.requireNonNull(workers.get(directory));
  }

  public DirectoryTrash trash() {
    return trash;
  }

  /// Called once, before [#load].
  public <T extends DirectoryTrash> T installTrash(Function<TrashHost, T> factory) {
    T installed = factory.apply(new TrashDuty(world, this, removal));
    trash = installed;
    return installed;
  }

  public UnlistedLogs unlisted() {
    return unlisted;
  }

  public ReplicaInventory inventory() {
    return inventory;
  }

  /// The log of a partition, or null.
  public @Nullable HostedLog log(TopicPartition partition) {
    LogEntry entry = entry(partition);
    return entry == null ? null : entry.hosted;
  }

  @Nullable LogEntry entry(TopicPartition partition) {
    return table.get(partition);
  }

  public List<HostedLog> logs() {
    return entries().stream().map(entry -> entry.hosted).toList();
  }

  List<LogEntry> entries() {
    return table.all();
  }

  List<LogEntry> entriesIn(LogDirectory directory) {
    return table.in(directory);
  }

  /// The copies of logs that are under way between directories.
  public FutureLogs futures() {
    return futures;
  }

  /// Creates the folder and files of a new replica, or gives the log that is there. Blocks (a few
  /// system calls).
  public HostedLog create(
      LogEnvironment environment,
      TopicPartition partition,
      Uuid topicId,
      LogDirectory directory,
      LogConfig logConfig)
      throws IOException {
    HostedLog existing = log(partition);
    if (existing != null) {
      return existing;
    }
    notes.admit(logConfig);
    TopicIdPartition id = new TopicIdPartition(topicId, partition);
    LogDirectory home = Objects.requireNonNullElse(trash.staging().directoryOf(id), directory);
    checkpoints(home).clearFor(partition);
    LogOpenState adopted = trash.staging().adopt(id);
    Path folder = home.path().resolve(partition.toString());
    PartitionLog log =
        PartitionLog.open(
            environment, folder, logConfig, trash.staging().openState(home, folder, adopted));
    HostedLog hosted = new HostedLog(partition, topicId, home, log);
    register(hosted, null);
    return hosted;
  }

  /// Takes logs out at once: each folder goes to the trash, or is renamed to `-delete` and removed
  /// after `file.delete.delay.ms`. Blocks for a few syncs. The caller has stopped using the logs
  /// and holds none of their guards.
  public void delete(Map<TopicPartition, DeletionReason> reasons) throws IOException {
    Map<LogDirectory, Map<LogEntry, DeletionReason>> logs = new LinkedHashMap<>();
    reasons.forEach((partition, reason) -> {
      if (entry(partition) instanceof LogEntry entry) {
        logs.computeIfAbsent(entry.hosted.directory(), _ -> new LinkedHashMap<>())
            .put(entry, reason);
      }
    });
    for (var each : logs.entrySet()) {
      new LogDeletion(world.disk(), this, each.getKey(), removal).run(each.getValue());
    }
  }

  public void delete(TopicPartition partition, DeletionReason reason) throws IOException {
    delete(Map.of(partition, reason));
  }

  /// Tells through whom the background duties reach the log. A log without an owner is left alone.
  public void attach(TopicPartition partition, LogOwner owner) {
    LogEntry entry = entry(partition);
    if (entry != null) {
      entry.owner = owner;
      if (entry.hosted.log().awaitsSyncs()
          && table.count(entry.hosted.directory()) <= EarlyClaims.MAX_LOGS) {
        entry.journal.claimEarly(partition);
      }
    }
  }

  /// The high watermark of a loaded log as of `replication-offset-checkpoint`, 0 when it has none.
  public long checkpointedHighWatermark(TopicPartition partition) {
    HostedLog hosted = log(partition);
    return hosted == null ? 0 : checkpoints(hosted.directory()).highWatermark(partition);
  }

  /// Asks for a flush of this log. Many requests while one sync runs become one next sync;
  /// [LogOwner#makeDurable] tells when. Any thread; does not wait.
  public void requestFlush(TopicPartition partition) {
    LogEntry entry = entry(partition);
    if (entry != null && entry.hosted.log().awaitsSyncs()) {
      entry.journal.request(entry);
    } else if (entry != null) {
      of(entry.hosted.directory()).flushes.request(partition);
    }
  }

  /// A step on the files of one log.
  @FunctionalInterface
  public interface DiskStep {
    void run() throws IOException;
  }

  /// Runs a step that rewrites a log's files while nobody syncs or renames them; does nothing when
  /// the log has left. Blocks. The caller keeps everybody else from the log and does not hold its
  /// guard.
  public void maintain(TopicPartition partition, DiskStep step) throws IOException {
    LogEntry entry = entry(partition);
    if (entry != null) {
      entry.maintain(step);
    }
  }

  /// Takes a directory offline after an I/O error: listeners are told, then its logs are let go. A
  /// full disk is no such error, nor are too many open files: readers go on, and writers when
  /// others have given some back.
  public void fail(LogDirectory directory, IOException cause) {
    if (cause instanceof ShortageException) {
      if (directory.isNews(world.clock().nanos())) {
        LOG.warn(
            "An operation in log directory {} has failed, but the directory stays online: {}",
            directory.path(),
            cause.getMessage());
      }
      return;
    }
    takeOffline(directory, cause);
  }

  /// [#fail], whatever the cause: its logs could not be opened.
  void takeOffline(LogDirectory directory, IOException cause) {
    synchronized (directory) {
      if (!directory.isOnline()) {
        return;
      }
      directory.takeOffline();
    }
    world
        .workers()
        .execute(() -> {
          notes.onFailed(directory);
          listener.onFailureNoted(directory, cause);
        });
    listener.onOffline(directory, cause);
    of(directory).journal.onOffline();
    for (LogEntry entry : entriesIn(directory)) {
      inventory.retain(
          new TopicIdPartition(entry.hosted.topicId(), entry.hosted.partition()), directory.name());
      table.remove(entry.hosted.partition());
      entry.hosted.log().abandon();
    }
  }

  private List<OwnedLog> owned(LogDirectory directory) {
    return entriesIn(directory).stream().map(LogEntry::target).filter(Objects::nonNull).toList();
  }

  /// Compacts the logs whose settings ask for it.
  public Compactor compactor() {
    return compactor;
  }

  /// Reads all that is stored again, now and then.
  public Scrubber scrubber() {
    return scrubber;
  }

  /// Somebody could not use what the log in this folder has at `offset`. Any thread, also under a
  /// guard.
  public void suspect(Path folder, long offset) {
    TopicPartition partition = partitionOf(folder);
    if (partition != null) {
      scrubber.suspect(partition, offset);
    }
  }

  /// The index of a segment of the log in this folder has led a reader astray. Any thread, also
  /// under a guard.
  ///
  /// @return whether it is made anew soon
  public boolean rebuildIndex(Path folder, long segmentOffset) {
    TopicPartition partition = partitionOf(folder);
    return partition != null && scrubber.rebuildIndex(partition, segmentOffset);
  }

  /// Gives the locks back and closes no log. For a start that failed, or a node whose threads have
  /// ended.
  public void abandon() {
    locks.release();
  }

  /// Begins the background duties, timed on `loop`, done on workers.
  public void start(EventLoop loop) {
    removal.start(loop);
    services.values().forEach(each -> each.duties.start(loop));
    scrubber.start(loop);
    compactor.start(loop);
  }

  /// Stops the duties, flushes and closes every log, writes the checkpoints and last the marker of
  /// a clean shutdown, and gives the locks back. Runs on workers; calls `done` on `loop`.
  public void close(long brokerEpoch, EventLoop loop, Consumer<@Nullable IOException> done) {
    closing = true;
    services.values().forEach(each -> each.duties.stop());
    scrubber.stop();
    compactor.stop();
    new DirectoryClose(world, config, this)
        .run(
            brokerEpoch,
            failure -> {
              locks.release();
              loop.execute(() -> done.accept(failure));
            });
  }

  private static @Nullable TopicPartition partitionOf(Path folder) {
    return DirectoryLoad.partitionOf(String.valueOf(folder.getFileName()));
  }
}
