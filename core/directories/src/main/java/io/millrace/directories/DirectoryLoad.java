package io.millrace.directories;

import io.millrace.log.LogEnvironment;
import io.millrace.log.LogOpenState;
import io.millrace.log.PartitionLog;
import io.millrace.log.config.LogConfig;
import io.millrace.log.format.LogFiles;
import io.millrace.log.format.MalformedFileException;
import io.millrace.log.format.PartitionMetadata;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.journal.Claim;
import io.millrace.log.producer.SnapshotFiles;
import io.millrace.log.shutdown.Freshness;
import io.millrace.log.shutdown.Integrity;
import io.millrace.log.shutdown.LastStop;
import io.millrace.runtime.DiskFullException;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.FileLimitException;
import io.millrace.runtime.World;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens all logs of a node, `num.recovery.threads.per.data.dir` at a time in each directory. Used
/// once. A directory in which a log cannot be opened goes offline; the others go on.
final class DirectoryLoad {

  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.log.directory.DirectoryLoad");

  private static final String UNASSIGNED = "is not assigned to this broker in the metadata";

  private final World world;
  private final LogDirectoriesConfig config;
  private final LogDirectories owner;
  private final LogEnvironment environment;
  private final Function<String, LogConfig> configOfTopic;
  private final LogDirectories.Verdict verdict;
  private final FolderRemoval removal;

  private final Object guard = new Object();
  private final List<HostedLog> loaded = new ArrayList<>();

  /// By topic: thousands of logs share one.
  private final Map<String, LogConfig> configs = new LinkedHashMap<>();

  private final Map<FutureLogs.Found, Folder> copies = new LinkedHashMap<>();
  private int running;
  private @Nullable FileLimitException shortage;

  DirectoryLoad(
      World world,
      LogDirectoriesConfig config,
      LogDirectories owner,
      LogEnvironment environment,
      Function<String, LogConfig> configOfTopic,
      LogDirectories.Verdict verdict,
      FolderRemoval removal) {
    this.world = world;
    this.config = config;
    this.owner = owner;
    this.environment = environment;
    this.configOfTopic = configOfTopic;
    this.verdict = verdict;
    this.removal = removal;
  }

  void run(EventLoop loop, BiConsumer<List<HostedLog>, @Nullable IOException> done) {
    List<LogDirectory> online =
        owner.directories().stream().filter(LogDirectory::isOnline).toList();
    synchronized (guard) {
      running = online.size();
    }
    for (LogDirectory directory : online) {
      world.workers().execute(() -> begin(directory, loop, done));
    }
  }

  private void begin(
      LogDirectory directory,
      EventLoop loop,
      BiConsumer<List<HostedLog>, @Nullable IOException> done) {
    ArrayDeque<Folder> folders = new ArrayDeque<>();
    try {
      DirectoryStart start = DirectoryStart.begin(world.disk(), directory.path());
      LastStop lastStop = start.lastStop();
      owner.checkpoints(directory).read();
      owner.inventory().read(directory);
      for (String name : world.disk().list(directory.path())) {
        TopicPartition partition = partitionOpenedAtStart(name);
        if (partition != null) {
          folders.add(new Folder(directory.path().resolve(name), partition, start));
        } else {
          setAside(directory, name, start);
        }
      }
      if (lastStop != LastStop.CLEAN && !folders.isEmpty()) {
        LOG.info(
            "{} was not closed: {}",
            directory.path(),
            lastStop == LastStop.KILLED
                ? "the machine has not rebooted since, so no written data was lost"
                : "unflushed data will be checked");
      }
    } catch (IOException e) {
      failed(directory, e);
    }
    int runners = Math.max(1, Math.min(config.recoveryThreadsPerDir(), folders.size()));
    boolean empty = folders.isEmpty();
    AtomicInteger busy = new AtomicInteger(runners);
    synchronized (guard) {
      running += runners - 1;
    }
    for (int i = 0; i < runners; i++) {
      world
          .workers()
          .execute(() -> {
            drain(directory, folders);
            boolean last = busy.decrementAndGet() == 0;
            if (last) {
              emptyJournal(directory);
            }
            if (last && !empty) {
              // Before anybody uses the logs.
              writeMissingPoints(directory);
            }
            ended(loop, done);
            if (last) {
              writeMissingPoints(directory);
              noteBoot(directory);
            }
          });
    }
  }

  /// A folder with the name of a partition.
  private record Folder(Path path, TopicPartition partition, DirectoryStart start) {}

  private static @Nullable TopicPartition partitionOpenedAtStart(String name) {
    TopicPartition partition = partitionOf(name);
    return partition == null || partition.topic().equals(Topic.CLUSTER_METADATA_TOPIC_NAME)
        ? null
        : partition;
  }

  /// Sees to what is in a directory beside the logs.
  private void setAside(LogDirectory directory, String name, DirectoryStart start)
      throws IOException {
    Path path = directory.path().resolve(name);
    if (!world.disk().isDirectory(path) || name.equals(LogFiles.REMOTE_CACHE)) {
      return;
    }
    TopicPartition copied = FutureLogs.partitionOf(name);
    if (name.endsWith(FolderRemoval.DELETE_SUFFIX)) {
      removal.removeNow(directory, path);
    } else if (copied != null) {
      var copy = new FutureLogs.Found(copied, topicId(path), directory, path);
      synchronized (guard) {
        copies.put(copy, new Folder(path, copied, start));
      }
    } else if (name.endsWith(FolderRemoval.STRAY_SUFFIX)) {
      owner.trash().load(directory, path);
      owner.unlisted().load(path);
      if (!owner.unlisted().contains(path)
          && partitionOfMarked(name) instanceof TopicPartition partition) {
        owner.trash().addStray(directory, path, partition);
      }
    } else if (partitionOf(name) == null && !name.startsWith(".")) {
      LOG.warn("{} is not a partition folder and is ignored", path);
    }
  }

  private Uuid topicId(Path path) throws IOException {
    try {
      return PartitionMetadata.read(world.disk(), path);
    } catch (MalformedFileException e) {
      LOG.warn("A topic id cannot be read: {}", e.getMessage());
      return Uuid.ZERO_UUID;
    }
  }

  /// Null when the name is not topic and partition.
  static @Nullable TopicPartition partitionOf(String name) {
    int dash = name.lastIndexOf('-');
    if (dash <= 0 || dash == name.length() - 1) {
      return null;
    }
    String digits = name.substring(dash + 1);
    if (digits.length() > 9) {
      return null;
    }
    for (int i = 0; i < digits.length(); i++) {
      if (digits.charAt(i) < '0' || digits.charAt(i) > '9') {
        return null;
      }
    }
    String topic = name.substring(0, dash);
    return Topic.isValid(topic) ? new TopicPartition(topic, Integer.parseInt(digits)) : null;
  }

  /// The same for a name with a suffix after a dot. A long topic name may be abbreviated.
  static @Nullable TopicPartition partitionOfMarked(String name) {
    return partitionOf(name.substring(0, Math.max(0, name.lastIndexOf('.'))));
  }

  /// Whether a folder, marked or not, may belong to this topic.
  static boolean mayBelongTo(String name, String topic) {
    if (partitionOf(name) instanceof TopicPartition partition) {
      return partition.topic().equals(topic);
    }
    return partitionOfMarked(name) instanceof TopicPartition marked
        && (name.length() == FutureLogs.MAX_NAME
            ? topic.startsWith(marked.topic())
            : topic.equals(marked.topic()));
  }

  /// The name of a folder on its way out: `topic-partition.uniqueId-suffix`, at most 255 long.
  static String markedName(TopicPartition partition, java.util.UUID unique, String suffix) {
    String id = unique.toString().replace("-", "");
    String tail = "-" + partition.partition() + "." + id + suffix;
    int room = FutureLogs.MAX_NAME - tail.length();
    String topic = partition.topic();
    return (topic.length() > room ? topic.substring(0, room) : topic) + tail;
  }

  /// A directory that cannot be used goes offline. Too few files that may be opened are no fault of
  /// its device: then the load as a whole fails.
  private void failed(LogDirectory directory, IOException cause) {
    if (cause instanceof FileLimitException tooMany) {
      synchronized (guard) {
        shortage = tooMany;
      }
    } else {
      owner.takeOffline(directory, cause);
    }
  }

  private boolean isComplete(LogDirectory directory) {
    synchronized (guard) {
      return directory.isOnline() && shortage == null;
    }
  }

  private void drain(LogDirectory directory, ArrayDeque<Folder> folders) {
    for (Folder folder = next(folders); folder != null; folder = next(folders)) {
      if (isComplete(directory)) {
        load(directory, folder);
      }
    }
  }

  private void ended(EventLoop loop, BiConsumer<List<HostedLog>, @Nullable IOException> done) {
    List<HostedLog> all;
    FileLimitException failure;
    synchronized (guard) {
      if (--running > 0) {
        return;
      }
      all = List.copyOf(loaded);
      failure = shortage;
    }
    copies.forEach((copy, folder) -> matchCopy(copy, folder, all));
    owner.notes().onLoaded(all);
    loop.execute(() -> done.accept(all, failure));
  }

  /// A move between directories continues if its original was loaded. Otherwise its copy may be the
  /// last one, and is set aside like any other log.
  private void matchCopy(FutureLogs.Found copy, Folder folder, List<HostedLog> logs) {
    boolean hasOriginal =
        logs.stream()
            .anyMatch(it ->
                it.topicId().equals(copy.topicId())
                    && it.partition().partition() == copy.partition().partition());
    try {
      // A copy has no records before it has its topic id.
      if (hasOriginal || copy.topicId().equals(Uuid.ZERO_UUID)) {
        owner.futures().found(copy);
      } else if (isComplete(copy.directory())) {
        markStray(copy.directory(), folder, copy.topicId(), UNASSIGNED);
      }
    } catch (IOException e) {
      owner.fail(copy.directory(), e);
    }
  }

  private void emptyJournal(LogDirectory directory) {
    if (isComplete(directory)) {
      try {
        owner.of(directory).journal.onLoaded();
      } catch (IOException e) {
        failed(directory, e);
      }
    }
  }

  /// As long as there are none, nobody knows what is durable.
  private void writeMissingPoints(LogDirectory directory) {
    if (isComplete(directory)) {
      try {
        owner.checkpoints(directory).writeMissing();
      } catch (IOException e) {
        failed(directory, e);
      }
    }
  }

  /// Every log of the directory is open. Corruption has to be found again by the next start, which
  /// only checksums do.
  private void noteBoot(LogDirectory directory) {
    if (!isComplete(directory)) {
      return;
    }
    List<PartitionLog> logs;
    synchronized (guard) {
      logs =
          loaded.stream()
              .filter(hosted -> hosted.directory() == directory)
              .map(HostedLog::log)
              .toList();
    }
    owner.notes().onOpened(directory, logs);
  }

  private @Nullable Folder next(ArrayDeque<Folder> folders) {
    synchronized (guard) {
      return folders.poll();
    }
  }

  private LogConfig config(String topic) {
    synchronized (guard) {
      return configs.computeIfAbsent(topic, configOfTopic);
    }
  }

  /// The topic id is read here and not with the list of folders: on a cold disk each read waits.
  private void load(LogDirectory directory, Folder folder) {
    TopicPartition partition = folder.partition();
    try {
      if (!world.disk().isDirectory(folder.path())) {
        return;
      }
      Uuid stored = topicId(folder.path());
      Uuid topicId = identify(directory, folder, stored);
      if (topicId == null || !verdict.belongsHere(partition, topicId, directory)) {
        markStray(directory, folder, stored, UNASSIGNED);
      } else if (hasLostAllSegments(directory, folder, topicId)) {
        markStray(directory, folder, stored, "has lost all its segments");
      } else if (hasLostTiering(directory, folder)) {
        markStray(directory, folder, stored, "is not tiered in the restored metadata");
      } else {
        if (!topicId.equals(stored)) {
          mendTopicId(folder.path(), topicId);
        }
        open(directory, folder, topicId);
      }
    } catch (IOException e) {
      failed(directory, e);
    }
  }

  private void markStray(LogDirectory directory, Folder folder, Uuid stored, String reason)
      throws IOException {
    TopicPartition partition = folder.partition();
    if (verdict.isRestored()) {
      owner.unlisted().mark(folder.path(), partition);
    }
    Path stray = removal.markStray(directory, folder.path(), partition, reason);
    owner.unlisted().load(stray);
    if (!verdict.isRestored()
        && !stored.equals(verdict.idOf(partition.topic()))
        && isListed(directory, folder, stored)) {
      owner.trash().addMissed(directory, stray, partition, storedState(directory, folder, stored));
    } else if (!owner.unlisted().contains(stray)) {
      if (reason.equals(UNASSIGNED) && !verdict.isRestored()) {
        long highWatermark = owner.checkpoints(directory).highWatermark(partition);
        owner
            .trash()
            .onUnassigned(stray, partition, storedState(directory, folder, stored), highWatermark);
      }
      owner.trash().addStray(directory, stray, partition);
    }
  }

  private boolean isListed(LogDirectory directory, Folder folder, Uuid topicId) {
    return owner
        .inventory()
        .wasListedIn(directory, new TopicIdPartition(topicId, folder.partition()));
  }

  /// Such a folder counts as missing, instead of opening as an empty log. A tiered log may have all
  /// its records in the remote store.
  private boolean hasLostAllSegments(LogDirectory directory, Folder folder, Uuid topicId)
      throws IOException {
    TopicPartition partition = folder.partition();
    long written = owner.checkpoints(directory).recoveryPoint(partition);
    if (folder.start().lastStop() == LastStop.KILLED) {
      written = Math.max(written, owner.checkpoints(directory).highWatermark(partition));
    }
    return isListed(directory, folder, topicId)
        && written > owner.checkpoints(directory).logStart(partition)
        && !config(partition.topic()).tier().enabled()
        && !hasSegmentOrExpired(folder, written);
  }

  /// A spare snapshot shows that the records below it were deleted on purpose.
  private boolean hasSegmentOrExpired(Folder folder, long endOffset) throws IOException {
    return world.disk().list(folder.path()).stream()
        .anyMatch(name ->
            LogFiles.suffixOf(name).startsWith(LogFiles.LOG)
                || (LogFiles.is(name, LogFiles.SPARE_SNAPSHOT)
                    && LogFiles.offsetOf(name) >= endOffset));
  }

  /// Restored metadata may predate the tiering of a topic. Opening the log would then move its
  /// start past the remote records, and have them deleted.
  private boolean hasLostTiering(LogDirectory directory, Folder folder) throws IOException {
    if (!verdict.isRestored() || config(folder.partition().topic()).tier().enabled()) {
      return false;
    }
    long start = owner.checkpoints(directory).logStart(folder.partition());
    return SnapshotFiles.showsRemoteRecords(world.disk(), folder.path(), start);
  }

  /// Whose log a folder holds. The name alone does not tell: the topic may have been deleted and
  /// created again while this node was down.
  ///
  /// @return null where it is another topic's, or may be
  private @Nullable Uuid identify(LogDirectory directory, Folder folder, Uuid stored)
      throws IOException {
    Uuid current = verdict.idOf(folder.partition().topic());
    if (current.equals(stored) || current.equals(Uuid.ZERO_UUID)) {
      return stored;
    }
    return switch (PartitionMetadata.likeness(world.disk(), folder.path(), current)) {
      case SAME -> current;
      case OTHER -> null;
      case UNKNOWN ->
          stored.equals(Uuid.ZERO_UUID)
                  && (isListed(directory, folder, current)
                      || !holdsUnflushedRecordsOnly(directory, folder))
              ? current
              : null;
    };
  }

  /// Before a log's first flush, a power failure may take its topic id and leave records. Those
  /// were never promised to survive it, and nothing tells whose they are.
  private boolean holdsUnflushedRecordsOnly(LogDirectory directory, Folder folder)
      throws IOException {
    if (folder.start().lastStop() != LastStop.UNKNOWN
        || owner.checkpoints(directory).recoveryPoint(folder.partition()) != 0) {
      return false;
    }
    List<String> names = world.disk().list(folder.path());
    Path first = LogFiles.file(folder.path(), 0, LogFiles.LOG);
    // A flush makes the claim.
    return names.stream().noneMatch(Claim::isFile)
        && world.disk().exists(first)
        && world.disk().size(first) > 0;
  }

  private void mendTopicId(Path folder, Uuid topicId) throws IOException {
    try {
      PartitionMetadata.replace(world.disk(), folder, topicId);
      LOG.warn("{} had lost its topic id, which was restored to {}", folder, topicId);
    } catch (DiskFullException e) {
      LOG.warn("{} has lost its topic id, and the disk has no room to write it", folder);
    }
  }

  private LogOpenState storedState(LogDirectory directory, Folder folder, Uuid topicId) {
    TopicPartition partition = folder.partition();
    return new LogOpenState(
        owner.checkpoints(directory).logStart(partition),
        owner.checkpoints(directory).recoveryPoint(partition),
        folder.start().lastStop(),
        topicId,
        !topicId.equals(Uuid.ZERO_UUID),
        owner.checkpoints(directory).compacted(partition),
        folder.start().journal());
  }

  private void open(LogDirectory directory, Folder folder, Uuid topicId) throws IOException {
    TopicPartition partition = folder.partition();
    LogOpenState state =
        owner
            .trash()
            .staging()
            .openState(directory, folder.path(), storedState(directory, folder, topicId));
    PartitionLog log =
        PartitionLog.open(environment, folder.path(), config(partition.topic()), state);
    if (log.integrity() == Integrity.LACKING
        || verdict.isRestored()
        || owner.notes().copies().contains(directory)
        || (isListed(directory, folder, topicId)
            && folder.start().isReplaced(world.disk(), folder.path()))) {
      log.markFreshness(Freshness.STALE);
    }
    if (folder.start().mayHaveFailed() && state.recoveryPoint() >= 0) {
      log.rewriteTail(Long.MAX_VALUE);
    }
    // What recovery has seen decided below it is stable: nothing later may tell the log so.
    log.producers().onHighWatermark(owner.checkpoints(directory).highWatermark(partition));
    long compacted = owner.checkpoints(directory).compacted(partition);
    // One that ends below it is another log, or has lost what was compacted.
    log.compactable().compactedBelow(compacted > log.logEndOffset() ? 0 : compacted);
    if (partition.topic().equals(Topic.GROUP_METADATA_TOPIC_NAME)) {
      // Releases up to 0.5 kept all member records, and one of them may have run last.
      log.compactable().recompact();
    }
    HostedLog hosted = new HostedLog(partition, topicId, directory, log);
    HostedLog twin = owner.log(partition);
    if (twin != null) {
      log.abandon();
      throw new IOException(
          partition + " exists in both " + twin.log().dir() + " and " + folder.path());
    }
    owner.register(hosted, null);
    synchronized (guard) {
      loaded.add(hosted);
    }
  }
}
