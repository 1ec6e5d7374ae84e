package io.millrace.directories;

import io.millrace.directories.scrub.Scrubber;
import io.millrace.log.LogEnvironment;
import io.millrace.log.LogOpenState;
import io.millrace.log.PartitionLog;
import io.millrace.log.budget.DirectorySpace;
import io.millrace.log.budget.ProducerBudget;
import io.millrace.log.budget.UnusedSpace;
import io.millrace.log.compact.Compactor;
import io.millrace.log.config.LogConfig;
import io.millrace.log.hosted.BacklogAges;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.hosted.LogOwner;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.log.journal.JournalFigures;
import io.millrace.log.writeback.Backlog;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.ShortageException;
import io.millrace.runtime.Workers;
import io.millrace.runtime.World;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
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

  /// Three flushes, three compactions and the scrub leave one thread for short jobs.
  private static final int WORKERS_PER_DIRECTORY = 8;

  private final World world;
  private final Map<LogDirectory, Workers> workers = new LinkedHashMap<>();
  private final LogDirectoriesConfig config;
  private final LogDirectoryListener listener;
  private final List<LogDirectory> directories;
  private final List<AutoCloseable> locks;
  private final long unbrokenBrokerEpoch;
  private final BootNotes notes;
  private final DirectoryCheckpoints checkpoints;
  private final FolderRemoval removal;
  private final FutureLogs futures;
  private final ProducerBudget producerBudget;
  private final Map<LogDirectory, DirectoryJournal> journals = new LinkedHashMap<>();
  private final Map<LogDirectory, Backlog> backlogs = new LinkedHashMap<>();
  private final Map<LogDirectory, DirectoryDuties> duties = new LinkedHashMap<>();
  private final Scrubber scrubber;
  private final Compactor compactor;
  private final LogTable table;
  private final ReplicaInventory inventory;
  private final UnlistedLogs unlisted;
  private final List<LogDirectory> copies;
  private volatile DirectoryTrash trash = DirectoryTrash.NONE;
  private volatile boolean closing;

  private LogDirectories(
      World world,
      LogDirectoriesConfig config,
      LogDirectoryListener listener,
      List<LogDirectory> directories,
      List<AutoCloseable> locks,
      long unbrokenBrokerEpoch)
      throws IOException {
    this.world = world;
    this.config = config;
    this.listener = listener;
    this.directories = List.copyOf(directories);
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
    this.copies = BootNotes.findCopies(world.disk(), directories);
    this.inventory = new ReplicaInventory(world, this);
    this.unbrokenBrokerEpoch = unbrokenBrokerEpoch;
    this.notes = new BootNotes(world.disk(), this.directories);
    this.checkpoints = new DirectoryCheckpoints(world.disk(), this);
    this.removal = new FolderRemoval(world, this::workers, this::fail, this::isClosing);
    this.futures = new FutureLogs(world.disk(), this, removal);
    this.producerBudget =
        config.budgets().producerBudget(world.budgets(), world.memory().heapBytes());
    // The kernel has one limit for all devices.
    LongSupplier dirtyShare = () -> world.disk().dirtyLimit() / this.directories.size();
    for (LogDirectory directory : directories) {
      var flushes = new FlushQueue(workers(directory), world.clock(), this::flush);
      duties.put(directory, new DirectoryDuties(world, config, this, directory, removal, flushes));
      journals.put(
          directory,
          new DirectoryJournal(world, directory, config.journal().bytes(), this, flushes));
      String thread = "write-back-" + directories.indexOf(directory);
      backlogs.put(
          directory,
          new Backlog(
              directory.path(), dirtyShare, () -> world.backgroundLoop(thread), world.clock()));
    }
    this.scrubber =
        new Scrubber(
            world,
            config.scrub(),
            workers,
            this::owned,
            partition -> target(entry(partition)),
            this::fail);
    this.compactor =
        new Compactor(
            world, config.compactor(), workers, new CompactionDuty(this, checkpoints, removal));
  }

  /// Takes the lock of every directory and reads its identity. A directory that cannot be used
  /// starts offline, unless none is left. Blocks.
  ///
  /// @throws IOException when every directory failed, or one is locked by another process
  public static LogDirectories open(
      World world, LogDirectoriesConfig config, LogDirectoryListener listener) throws IOException {
    List<LogDirectory> directories = new ArrayList<>();
    List<AutoCloseable> locks = new ArrayList<>();
    List<Path> usable = new ArrayList<>();
    IOException last = null;
    for (Path path : config.logDirs()) {
      LogDirectory directory;
      try {
        directory = new LogDirectory(path, DirectoryIdentity.read(world.disk(), path));
        usable.add(path);
      } catch (IOException e) {
        LOG.error("log directory {} cannot be used", path, e);
        last = e;
        directory = new LogDirectory(path, Uuid.ZERO_UUID);
        directory.takeOffline();
      }
      directories.add(directory);
    }
    if (usable.isEmpty()) {
      throw new IOException("no usable directory in log.dirs " + config.logDirs(), last);
    }
    try {
      for (Path path : usable) {
        locks.add(world.disk().lock(path.resolve(".lock")));
      }
    } catch (IOException e) {
      release(locks);
      throw e;
    }
    long epoch = BootNotes.unbrokenEpoch(world.disk(), usable);
    return new LogDirectories(world, config, listener, directories, locks, epoch);
  }

  private static void release(List<AutoCloseable> locks) {
    for (AutoCloseable lock : locks) {
      try {
        lock.close();
      } catch (Exception e) {
        LOG.warn("cannot release a directory lock", e);
      }
    }
    locks.clear();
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

  /// The epoch of the broker that used these directories before and lost nothing of what it
  /// promised: it was shut down cleanly, or killed while the machine ran on, or it synced
  /// everything before it acknowledged; -1 when a directory tells none of it, or they differ.
  public long unbrokenBrokerEpoch() {
    return unbrokenBrokerEpoch;
  }

  /// The broker is registered under this epoch, and all logs are open: should it be killed, the
  /// next start can tell the controller that nothing was lost. An epoch below one that was told
  /// before is passed over. Blocks.
  public void noteBrokerEpoch(long epoch) {
    notes.onRegistered(epoch);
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

  BootNotes notes() {
    return notes;
  }

  /// Logs are going to be written with these settings; to be called before they are. Blocks where
  /// they are the first that do not sync before they acknowledge.
  ///
  /// @throws IOException when the next start could not be told of it
  public void admit(LogConfig logConfig) throws IOException {
    notes.admit(logConfig);
  }

  /// What logs report to be written into the checkpoints at once. For [LogEnvironment]s of logs
  /// that live here.
  public void lowerRecoveryPoint(PartitionLog log) throws IOException {
    checkpoints.lower(log);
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

  void add(HostedLog hosted) {
    register(newEntry(hosted));
    inventory.onChange();
  }

  /// Another log takes the place of one, with the same owner.
  void replace(LogEntry before, HostedLog now) {
    LogEntry entry = newEntry(now);
    entry.owner = before.owner;
    register(entry);
    inventory.onChange();
  }

  private void register(LogEntry entry) {
    table.put(entry);
    DirectoryDuties tasks = duties(entry.hosted.directory());
    String topic = entry.hosted.partition().topic();
    entry
        .hosted
        .log()
        .usage()
        .join(tasks.space(), producerBudget, topic, () -> tasks.active().add(entry));
  }

  DirectoryDuties duties(LogDirectory directory) {
    return Objects.requireNonNull(duties.get(directory));
  }

  public DirectorySpace space(LogDirectory directory) {
    return duties(directory).space();
  }

  /// The directory's files that belong to no open log; none if it hangs or cannot be read. Blocks.
  public List<UnusedSpace.Entry> unusedSpace(LogDirectory directory) {
    var found = new AtomicReference<List<UnusedSpace.Entry>>(List.of());
    directory.runUnlessHanging(
        workers(directory),
        () -> {
          try {
            found.set(new SpaceSurvey(world.disk(), this, directory).run(trash.folders(directory)));
          } catch (IOException e) {
            LOG.warn("{} cannot be listed: {}", directory.path(), e.getMessage());
          }
        });
    return Objects.requireNonNull(found.get());
  }

  public BacklogAges backlogAges(LogDirectory directory) {
    return duties(directory).backlogAges();
  }

  public ProducerBudget producerBudget() {
    return producerBudget;
  }

  private LogEntry newEntry(HostedLog hosted) {
    trash.watch(hosted);
    hosted.log().pace().join(backlog(hosted.directory()));
    return new LogEntry(hosted, journal(hosted.directory()));
  }

  /// The threads for blocking calls on this directory. A disk that hangs blocks no others.
  public Workers workers(LogDirectory directory) {
    return Objects.requireNonNull(workers.get(directory));
  }

  /// What the directory's device has yet to take.
  public Backlog backlog(LogDirectory directory) {
    return Objects.requireNonNull(backlogs.get(directory));
  }

  /// Whether the start found a directory that was copied while it was in use.
  public boolean hasCopy() {
    return !copies.isEmpty();
  }

  boolean isCopy(LogDirectory directory) {
    return copies.contains(directory);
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

  DirectoryCheckpoints checkpoints() {
    return checkpoints;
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

  /// These directories get no new replicas as long as there are others (`cordoned.log.dirs`).
  public void cordon(List<LogDirectory> now) {
    table.cordon(now);
  }

  public boolean isCordoned(LogDirectory directory) {
    return table.isCordoned(directory);
  }

  /// Where the replica is to go, should it be created here.
  public void prefer(TopicPartition partition, LogDirectory directory) {
    table.prefer(partition, directory);
  }

  /// The online directory that a new replica should go to: the one that was asked for, or of those
  /// that are not cordoned the one with the fewest logs; a cordoned one where there is no other.
  ///
  /// @param avoided further directories to treat as cordoned
  public LogDirectory directoryForNewLog(TopicPartition partition, Predicate<LogDirectory> avoided)
      throws IOException {
    return table.place(partition, avoided.or(LogDirectory::isImpaired));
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
    admit(logConfig);
    TopicIdPartition id = new TopicIdPartition(topicId, partition);
    LogDirectory home = Objects.requireNonNullElse(trash.staging().directoryOf(id), directory);
    checkpoints.clearFor(home, partition);
    trash.staging().adopt(id);
    Path folder = home.path().resolve(partition.toString());
    PartitionLog log =
        PartitionLog.open(
            environment,
            folder,
            logConfig,
            trash.staging().openState(home, folder, LogOpenState.unknown(topicId)));
    HostedLog hosted = new HostedLog(partition, topicId, home, log);
    add(hosted);
    return hosted;
  }

  /// Takes the log out at once: the folder goes to the trash, or is renamed to `-delete` and
  /// removed after `file.delete.delay.ms`. Blocks (a few system calls, and a sync of the log that
  /// is under way). The caller has stopped using the log and does not hold its guard.
  public void delete(TopicPartition partition, DeletionReason reason) throws IOException {
    LogEntry entry = table.remove(partition);
    if (entry == null) {
      return;
    }
    PartitionLog log = entry.hosted.log();
    synchronized (entry.upkeep) {
      entry.gone = true;
      try {
        log.removal().listener().beforeTruncation(0);
      } finally {
        log.abandon();
      }
      boolean kept =
          switch (reason) {
            case DeletionReason.TopicDeleted deleted -> trash.keepDeleted(entry.hosted, deleted);
            case DeletionReason.Reassigned _ -> false;
          };
      if (!kept) {
        removal.removeFolder(
            entry.hosted.directory(), log.dir(), partition, log.config().fileDeleteDelayMs());
      }
    }
    inventory.onChange();
    if (reason instanceof DeletionReason.TopicDeleted) {
      checkpoints.forgetCompaction(entry.hosted.directory(), partition.topic());
    }
    checkpoints.forget(entry.hosted.directory(), partition);
  }

  /// Makes the starts of all logs of a directory durable, in `log-start-offset-checkpoint`. Blocks;
  /// the caller holds no log's guard.
  public void storeLogStarts(LogDirectory directory) throws IOException {
    checkpoints.writeLogStarts(directory);
  }

  /// Tells through whom the background duties reach the log. A log without an owner is left alone.
  public void attach(TopicPartition partition, LogOwner owner) {
    LogEntry entry = entry(partition);
    if (entry != null) {
      entry.owner = owner;
    }
  }

  /// The high watermark of a loaded log as of `replication-offset-checkpoint`, 0 when it has none.
  public long checkpointedHighWatermark(TopicPartition partition) {
    HostedLog hosted = log(partition);
    return hosted == null ? 0 : checkpoints.highWatermarkAtLoad(hosted.directory(), partition);
  }

  /// Asks for a flush of this log (`flush.messages` reached). Many requests while one sync runs
  /// become one next sync; [LogOwner#makeDurable] tells when. Any thread; does not wait.
  public void requestFlush(TopicPartition partition) {
    LogEntry entry = entry(partition);
    if (entry != null && entry.hosted.log().config().syncsBeforeAck()) {
      entry.journal.request(entry);
    } else if (entry != null) {
      duties(entry.hosted.directory()).flushes().request(partition);
    }
  }

  DirectoryJournal journal(LogDirectory directory) {
    return Objects.requireNonNull(journals.get(directory));
  }

  public JournalFigures journalFigures(LogDirectory directory) {
    return journal(directory).figures();
  }

  /// Blocks.
  private void flush(TopicPartition partition) {
    LogEntry entry = entry(partition);
    if (entry != null) {
      try {
        FlushQueue.flush(entry, false);
      } catch (IOException e) {
        fail(entry.hosted.directory(), e);
      }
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
    journal(directory).onOffline();
    for (LogEntry entry : entriesIn(directory)) {
      inventory.retain(
          new TopicIdPartition(entry.hosted.topicId(), entry.hosted.partition()), directory.name());
      table.remove(entry.hosted.partition());
      entry.hosted.log().abandon();
    }
  }

  private List<OwnedLog> owned(LogDirectory directory) {
    return entriesIn(directory).stream()
        .map(LogDirectories::target)
        .filter(Objects::nonNull)
        .toList();
  }

  static @Nullable OwnedLog target(@Nullable LogEntry entry) {
    if (entry == null) {
      return null;
    }
    LogOwner owner = entry.owner;
    return owner == null ? null : new OwnedLog(entry.hosted, owner);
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
    TopicPartition partition = DirectoryLoad.partitionOf(String.valueOf(folder.getFileName()));
    if (partition != null) {
      scrubber.suspect(partition, offset);
    }
  }

  /// The index of a segment of the log in this folder has led a reader astray. Any thread, also
  /// under a guard.
  ///
  /// @return whether it is made anew soon
  public boolean rebuildIndex(Path folder, long segmentOffset) {
    TopicPartition partition = DirectoryLoad.partitionOf(String.valueOf(folder.getFileName()));
    return partition != null && scrubber.rebuildIndex(partition, segmentOffset);
  }

  /// Gives the locks back and closes no log. For a start that failed, or a node whose threads have
  /// ended.
  public void abandon() {
    release(locks);
  }

  /// Begins the background duties, timed on `loop`, done on workers.
  public void start(EventLoop loop) {
    removal.start(loop);
    duties.values().forEach(tasks -> tasks.start(loop));
    scrubber.start(loop);
    compactor.start(loop);
  }

  /// Stops the duties, flushes and closes every log, writes the checkpoints and last the marker of
  /// a clean shutdown, and gives the locks back. Runs on workers; calls `done` on `loop`.
  public void close(long brokerEpoch, EventLoop loop, Consumer<@Nullable IOException> done) {
    closing = true;
    duties.values().forEach(DirectoryDuties::stop);
    scrubber.stop();
    compactor.stop();
    new DirectoryClose(world, config, this, checkpoints)
        .run(
            brokerEpoch,
            failure -> {
              release(locks);
              loop.execute(() -> done.accept(failure));
            });
  }
}
