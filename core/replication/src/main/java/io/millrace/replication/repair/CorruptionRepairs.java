package io.millrace.replication.repair;

import io.millrace.directories.scrub.ScrubFigures;
import io.millrace.directories.scrub.ScrubListener;
import io.millrace.log.RepairOutcome;
import io.millrace.log.compact.Compactor;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.LogFiles;
import io.millrace.log.history.Decision;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.segment.CorruptRange;
import io.millrace.peer.PeerConnection;
import io.millrace.replication.fetcher.FetcherHost;
import io.millrace.replication.follower.FetchedPartition;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.remote.RemoteLog;
import io.millrace.runtime.Backoff;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.EventLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes corrupt ranges of this broker's logs again, with the bytes that another replica has. One
/// at a time; leaders and followers alike, since the same offset and epoch mean the same batch on
/// every replica.
///
/// Other replicas are asked as a consumer would ask, so that what they answer is committed, and
/// that no leader takes the question for a follower's progress: the leader first, then who is in
/// sync, then the others. Only a leader whose last batches are damaged asks its followers by its
/// own name: what it had is committed, and they hear of that from nobody else. What comes is
/// written where it is just what was there ([RepairOutcome.Unfit] else), and nothing is ever
/// removed for it. Only in a compacted log, which every replica compacts by itself, another one's
/// batches take the place of all that is corrupt in a segment.
///
/// ```
///  WAITING --its turn--> ASKING one replica --a fitting piece--> ASKING it for the next
///  ASKING  --the last piece--> SYNCING --> whole
///  ASKING  --no answer, nothing fits--> ASKING the next replica
///  ASKING  --none left--> WAITING again, later; *lost* where all have answered
/// ```
///
/// Remote storage is asked last, where the topic is tiered. A lost range that the operator has
/// given up is replaced by an empty batch.
///
/// Lives on one connection loop.
public final class CorruptionRepairs implements ScrubListener {

  private static final Logger LOG = LoggerFactory.getLogger(CorruptionRepairs.class);

  private static final int MOST_WAITING = 10_000;

  /// Stands for remote storage among the ids of brokers.
  private static final int REMOTE = -1;

  /// Stands for the empty batch that replaces an abandoned range.
  private static final int PLACEHOLDER = -2;

  private static final long FIRST_PAUSE_MS = 1_000;

  /// Where all have answered; and where somebody may come back who can help.
  private static final long LONGEST_PAUSE_MS = 300_000;

  private static final long LONGEST_WAIT_MS = 30_000;

  /// How long a source may load a piece. Its next attempt starts a [RangeCopy] from the beginning.
  private static final int LOAD_WAIT_MS = 5_000;

  private final FetcherHost host;
  private final Function<TopicPartition, @Nullable Partition> hosted;
  private final ScrubFigures figures;
  private final Compactor compactor;
  private final EventLoop loop;
  private final Deque<Repair> waiting = new ArrayDeque<>();

  /// Those that nobody could help, until they ask again.
  private final List<Repair> resting = new ArrayList<>();

  private final Map<Integer, PeerConnection> connections = new LinkedHashMap<>();
  private @Nullable Repair underWay;
  private boolean closed;

  /// @param hosted the partition on this broker, null when it has left
  public CorruptionRepairs(
      FetcherHost host,
      Function<TopicPartition, @Nullable Partition> hosted,
      ScrubFigures figures,
      Compactor compactor) {
    this.host = host;
    this.hosted = hosted;
    this.figures = figures;
    this.compactor = compactor;
    this.loop = host.world().loops().getFirst();
  }

  /// Any thread.
  @Override
  public void onCorruption(TopicPartition topicPartition, CorruptRange range) {
    loop.execute(() -> {
      Partition partition = hosted.apply(topicPartition);
      if (partition != null) {
        request(partition, range);
      }
    });
  }

  /// Repairs what the load of a log has found. Any thread.
  public void onLoaded(HostedLog loaded) {
    loaded.log().corruption().forEach(range -> onCorruption(loaded.partition(), range));
  }

  /// A start has found it, in the log of what leads now. Any thread.
  public void onDamage(Partition partition, CorruptRange range) {
    loop.execute(() -> request(partition, range));
  }

  /// Any thread.
  ///
  /// @param then gets the ranges whose repair has failed at least once, on the loop
  public void unrepaired(Consumer<List<Unrepaired>> then) {
    loop.execute(() ->
        then.accept(
            Stream.of(resting, waiting, Stream.ofNullable(underWay).toList())
                .flatMap(Collection::stream)
                .filter(repair -> repair.failures > 0 && repair.isNeeded())
                .map(Repair::unrepaired)
                .toList()));
  }

  private void request(Partition partition, CorruptRange range) {
    Repair now = underWay;
    if (closed
        || waiting.size() >= MOST_WAITING
        || (now != null && now.isFor(partition, range))
        || Stream.concat(waiting.stream(), resting.stream())
            .anyMatch(one -> one.isFor(partition, range))) {
      return;
    }
    LOG.warn(
        "{}: corrupt in {}: offsets {} to {}, {} bytes at {}",
        partition,
        partition.hosted().log().dir(),
        range.firstOffset(),
        range.nextOffset() - 1,
        range.length(),
        range.position());
    waiting.add(new Repair(partition, range));
    proceed();
  }

  /// Any thread.
  public void close() {
    loop.execute(() -> {
      closed = true;
      waiting.clear();
      resting.clear();
      disconnect();
    });
  }

  private void disconnect() {
    connections.values().forEach(PeerConnection::close);
    connections.clear();
  }

  private void proceed() {
    if (underWay != null || closed) {
      return;
    }
    Repair next = waiting.poll();
    underWay = next;
    if (next == null) {
      disconnect();
      return;
    }
    next.unheard = false;
    next.sourceIsLoading = false;
    next.sources.clear();
    next.sources.addAll(next.partition.corruption().sources());
    if (next.partition.remoteLog() != null) {
      next.sources.add(REMOTE);
    }
    next.sources.add(PLACEHOLDER);
    askNext(next);
  }

  private void over() {
    underWay = null;
    proceed();
  }

  private void askNext(Repair repair) {
    repair.dropCopy();
    Integer source = repair.sources.poll();
    if (source == null) {
      giveUp(repair);
    } else if (source == PLACEHOLDER) {
      maybeRemove(repair);
    } else {
      if (repair.partition.corruption().spansLogStart(repair.range)) {
        beginCopy(repair);
      }
      ask(repair, source);
    }
  }

  private void maybeRemove(Repair repair) {
    ByteBuffer empty =
        repair.unheard ? null : repair.partition.corruption().placeholder(repair.range);
    if (empty != null && beginCopy(repair, repair.range)) {
      onBatches(repair, PLACEHOLDER, Errors.NONE, empty);
    } else {
      giveUp(repair);
    }
  }

  private void ask(Repair repair, int source) {
    RemoteLog remote = source == REMOTE ? repair.partition.remoteLog() : null;
    if (remote != null) {
      new RemoteBatches(
              remote,
              loop,
              host.world().workers(),
              (error, batches) -> onBatches(repair, source, error, batches))
          .read(repair.nextOffset(), repair.nextBytes());
      return;
    }
    PeerConnection to = connected(source);
    if (to == null) {
      repair.unheard = true;
      askNext(repair);
      return;
    }
    // During a comparison, followers have no current high watermark either, nor if they have the
    // same damage.
    var leader = repair.partition.knownLeader();
    repair.asLeader =
        leader.id() == host.brokerId()
            && (repair.partition.corruption().isLeadersEnd(repair.range)
                || repair.partition.comparison().isWaiting()
                || (repair.isAbandoned() && repair.partition.isLeader()));
    new PeerFetch(
            host,
            to,
            repair.partition.id(),
            repair.asLeader,
            LOAD_WAIT_MS,
            (fetched, bytes) -> onFetched(repair, source, fetched, bytes),
            () -> onFailure(repair))
        .send(
            new FetchPartition()
                .setCurrentLeaderEpoch(repair.asLeader ? leader.epoch() : -1)
                .setFetchOffset(repair.nextOffset())
                .setPartitionMaxBytes(repair.nextBytes()));
  }

  private @Nullable PeerConnection connected(int source) {
    PeerConnection known = connections.get(source);
    if (known == null) {
      known = host.connectionTo(source, loop, "replica-repair-", 1);
      if (known != null) {
        connections.put(source, known);
      }
    }
    return known;
  }

  private void onFailure(Repair repair) {
    if (!closed) {
      repair.unheard = true;
      askNext(repair);
    }
  }

  private void onFetched(Repair repair, int source, FetchedPartition fetched, ByteBuffer bytes) {
    if (closed) {
      return;
    }
    repair.sourceIsLoading |= fetched.error == PeerFetch.LOADING;
    int length = fetched.recordsLength;
    ByteBuffer batches =
        length == 0
            ? null
            : ByteBuffer.allocateDirect(length).put(0, bytes, fetched.recordsAt, length);
    onBatches(repair, source, fetched.error, batches);
  }

  private static String nameOf(int source) {
    return switch (source) {
      case REMOTE -> "remote storage";
      case PLACEHOLDER -> "an empty batch, as configured";
      default -> "broker " + source;
    };
  }

  private void onBatches(Repair repair, int source, Errors refused, @Nullable ByteBuffer batches) {
    RangeCopy copy = repair.copy;
    if (refused != Errors.NONE) {
      repair.unheard |= !repair.isFinal(refused);
      LOG.info(
          "{}: {} cannot repair {}: {}", repair.partition, nameOf(source), repair.range, refused);
      askNext(repair);
    } else if (batches == null) {
      // A follower that has not heard yet that the records are committed sends none.
      repair.unheard |= !repair.asLeader;
      onUnfit(repair, source, "it has no records in that range");
    } else if (copy == null) {
      write(repair, source, batches);
    } else {
      addToCopy(repair, source, copy, batches);
    }
  }

  private void addToCopy(Repair repair, int source, RangeCopy copy, ByteBuffer batches) {
    try {
      if (copy.add(batches, 0, batches.limit())) {
        onCopy(repair, source, copy);
      } else {
        onUnfit(repair, source, "its batches are corrupt, or extend past the range");
      }
    } catch (IOException e) {
      onCopyFailed(repair, e);
      askNext(repair);
    }
  }

  private static void onCopyFailed(Repair repair, IOException cause) {
    LOG.warn("{}: the copy of {} cannot be stored", repair.partition, repair.range, cause);
    repair.unheard = true;
  }

  private void onUnfit(Repair repair, int source, String why) {
    LOG.warn("{}: {} cannot repair {}: {}", repair.partition, nameOf(source), repair.range, why);
    askNext(repair);
  }

  private void write(Repair repair, int source, ByteBuffer batches) {
    host.world()
        .workers()
        .execute(() -> {
          RepairOutcome outcome =
              repair.partition.corruption().repair(repair.range, batches, 0, batches.limit());
          loop.execute(() -> onWritten(repair, source, outcome));
        });
  }

  private void onWritten(Repair repair, int source, RepairOutcome outcome) {
    if (closed && !(outcome instanceof RepairOutcome.Whole)) {
      return;
    }
    switch (outcome) {
      case RepairOutcome.Whole whole -> sync(repair, source, whole.file());
      case RepairOutcome.Smaller smaller -> {
        repair.range = smaller.left();
        ask(repair, source);
      }
      case RepairOutcome.Unfit(var fit) -> {
        if (repair.partition.corruption().decide(repair.range, fit) == Decision.Keep.READ
            && beginCopy(repair)) {
          ask(repair, source);
        } else {
          onUnfit(repair, source, String.valueOf(fit.misfit()));
        }
      }
      case RepairOutcome.Gone _, RepairOutcome.Fits _ -> over();
    }
  }

  private boolean beginCopy(Repair repair) {
    return beginCopy(repair, repair.partition.corruption().replaceable(repair.range));
  }

  private boolean beginCopy(Repair repair, @Nullable CorruptRange all) {
    Path folder = repair.partition.hosted().log().dir();
    try {
      repair.copy =
          all == null
              ? null
              : new RangeCopy(all, repair.partition.logStartOffset(), host.world().disk(), folder);
    } catch (IOException e) {
      onCopyFailed(repair, e);
    }
    return repair.copy != null;
  }

  private void onCopy(Repair repair, int source, RangeCopy copy) {
    if (!copy.isComplete()) {
      ask(repair, source);
      return;
    }
    host.world()
        .workers()
        .execute(() -> {
          boolean whole =
              repair.partition.corruption().replace(copy.range(), copy.batches(), compactor);
          loop.execute(() -> {
            if (whole) {
              onRepaired(repair, source);
            } else {
              askNext(repair);
            }
          });
        });
  }

  private void onRepaired(Repair repair, int source) {
    repair.dropCopy();
    figures.onRepaired();
    LOG.warn(
        "{}: repaired up to offset {} from {}",
        repair.partition,
        repair.range.nextOffset() - 1,
        nameOf(source));
    over();
  }

  private void sync(Repair repair, int source, DiskFile file) {
    host.world()
        .workers()
        .execute(() -> {
          repair.partition.corruption().sync(repair.range, file);
          loop.execute(() -> onRepaired(repair, source));
        });
  }

  /// Nobody had it, now: it is asked for again, as long as there is somebody to ask.
  private void giveUp(Repair repair) {
    if (repair.range.nextOffset() <= repair.partition.logStartOffset()) {
      // No replica serves deleted records, and no reader needs them.
      over();
      return;
    }
    if (!repair.unheard && !repair.range.lost()) {
      LOG.error(
          "{}: offsets {} to {} in {} are corrupt, and no other replica has an intact"
              + " copy: they cannot be read. Restore {} from a backup while the node is"
              + " stopped. Or delete the records up to there (kafka-delete-records), or the"
              + " topic",
          repair.partition,
          repair.range.firstOffset(),
          repair.range.nextOffset() - 1,
          repair.partition.hosted().log().dir(),
          repair.range.position() == 0 && repair.range.length() < BatchHeader.SIZE
              ? LogFiles.name(repair.range.segmentOffset(), LogFiles.LOG)
              : repair.range.length() + " bytes at " + repair.range.position() + " of the file");
      repair.range = repair.partition.corruption().markLost(repair.range);
    }
    long longest = repair.unheard ? LONGEST_WAIT_MS : LONGEST_PAUSE_MS;
    long pause = new Backoff(FIRST_PAUSE_MS, longest).delayMs(repair.failures++);
    resting.add(repair);
    loop.schedule(
        (repair.sourceIsLoading ? FIRST_PAUSE_MS : pause) * 1_000_000L,
        () -> {
          resting.remove(repair);
          if (!closed && repair.partition.corruption().contains(repair.range)) {
            waiting.add(repair);
            proceed();
          }
        });
    over();
  }
}
