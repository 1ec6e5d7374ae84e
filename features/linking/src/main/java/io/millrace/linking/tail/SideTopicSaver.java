package io.millrace.linking.tail;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.api.JsonCodecs;
import io.millrace.admin.link.LinkReport.SavedTail;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.partition.LocalLog;
import io.millrace.linking.partition.PartitionLink;
import io.millrace.linking.state.BrokerOperations.TruncationPoint;
import io.millrace.linking.state.Link;
import io.millrace.log.history.Decision.SaveThenTruncate;
import io.millrace.log.history.Receipt;
import io.millrace.log.history.TruncationDriver;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkUpdate.EpochRaise;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.replication.follower.CutPoint;
import io.millrace.replication.partition.Partition;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Saves the tails of mirrors in side topics, and truncates them. A save copies the records, then
/// stores the report entry. Any leader can repeat it after a crash. One tail is saved at a time,
/// which bounds memory.
public final class SideTopicSaver {

  private static final Logger LOG = LoggerFactory.getLogger(SideTopicSaver.class);

  /// Identifies a tail: a mirror's log only grows within a leader epoch.
  private record TailId(String link, int leaderEpoch, long endOffset, TailBounds bounds) {}

  /// The first offset of a tail, and its leader epoch.
  private record Key(Uuid topicId, int partition, long offset, int epoch) {
    static final Codec<Key> CODEC =
        Codec.fields(
            it -> List.of(it.topicId, it.partition, it.offset, it.epoch),
            fields ->
                new Key(
                    Uuid.fromString(fields[0]),
                    Integer.parseInt(fields[1]),
                    Long.parseLong(fields[2]),
                    Integer.parseInt(fields[3])));
  }

  private record Saved(TailId tail, SideWriter writer) {}

  /// Spares the retries of a truncation from reading its tail again.
  private final Map<TopicIdPartition, Saved> awaitingCut = new HashMap<>();

  private final Map<TopicIdPartition, UnreadableRanges> unreadable = new HashMap<>();
  private final LinkHost host;
  private final RewindRequests rewinds;
  private CompletableFuture<?> last = completedFuture(null);

  public SideTopicSaver(LinkHost host) {
    this.host = host;
    this.rewinds = new RewindRequests(host);
  }

  public static List<SavedTail> saved(MetadataImage image, String link) {
    return table(link).values(image).stream()
        .sorted(
            Comparator.comparing(SavedTail::topic)
                .thenComparingInt(SavedTail::partition)
                .thenComparingLong(SavedTail::savedAtMs))
        .toList();
  }

  /// Saves and reports the tail, and then lets the caller truncate it with [#cut].
  public CompletableFuture<Void> saveThen(
      LocalLog local,
      SaveThenTruncate decision,
      TailBounds tail,
      Function<Receipt, CompletableFuture<Void>> truncate) {
    return TruncationDriver.run(
        decision,
        (_, then) ->
            enqueue(() -> copy(local, tail))
                .thenCompose(_ -> then.apply(TruncationDriver.Saved.SIDE_TOPIC)),
        truncate);
  }

  /// The first offsets of the transactions that are open at this offset, by producer id.
  public CompletableFuture<Map<Long, Long>> openTransactions(LocalLog local, long offset) {
    return enqueue(() -> newCopy(local, TailBounds.exact(offset, Map.of())).openTransactions());
  }

  private TailCopy newCopy(LocalLog local, TailBounds tail) {
    PartitionLink.Position log = local.position();
    UnreadableRanges ranges = unreadable.get(local.partition().id());
    if (ranges == null || ranges.leaderEpoch != log.leaderEpoch()) {
      ranges =
          new UnreadableRanges(
              log.leaderEpoch(),
              () -> host.ledger(Link.require(host.image(), log.topic().link())).last());
      unreadable.put(local.partition().id(), ranges);
    }
    ranges.beginAttempt();
    return new TailCopy(host, local, new Tail(tail), ranges);
  }

  private <T> CompletableFuture<T> enqueue(Supplier<CompletableFuture<T>> task) {
    CompletableFuture<T> result =
        last.handleAsync((_, _) -> task, host.loop()).thenCompose(Supplier::get);
    last = result;
    return result;
  }

  /// Lowers all group offsets to this one. It precedes the cut: a crash then leaves the divergence
  /// to be found again, and no group has read the new records yet.
  public CompletableFuture<?> rewindGroups(LocalLog local, long offset) {
    return rewinds.add(
        new TruncationPoint(
            local.partition().topicPartition(), local.position().leaderEpoch(), offset));
  }

  /// As [#rewindGroups], followed by the cut. Meanwhile the records from the offset on are hidden,
  /// because a rewound group would read them again, and commit an offset beyond the cut.
  public CompletableFuture<Void> rewindGroupsThen(
      LocalLog local, long offset, Supplier<CompletableFuture<Void>> cut) {
    var link = new PartitionLink(local.partition());
    int leaderEpoch = local.position().leaderEpoch();
    link.limitReads(leaderEpoch, offset);
    return rewindGroups(local, offset)
        .thenCompose(_ -> cut.get())
        .whenComplete((_, _) -> link.limitReads(leaderEpoch, Long.MAX_VALUE));
  }

  /// Truncates without saving, and starts the next leader epoch. Fails if the side topic has lost
  /// records of the preceding save.
  public CompletableFuture<Void> cut(LocalLog local, CutPoint point) {
    Partition partition = local.partition();
    PartitionLink.Position log = local.position();
    return confirm(partition, log)
        .thenRunAsync(
            () -> partition.rewrites().cutAsLeader(log.leaderEpoch(), point),
            host.broker().world().workers())
        .whenCompleteAsync((_, _) -> awaitingCut.remove(partition.id()), host.loop())
        .thenRun(() -> unreadable.remove(partition.id()))
        .thenCompose(_ -> resume(partition));
  }

  private CompletableFuture<Void> confirm(Partition partition, PartitionLink.Position log) {
    return completedFuture(awaitingCut.get(partition.id()))
        .thenCompose(saved ->
            saved != null && saved.tail.leaderEpoch == log.leaderEpoch()
                ? saved.writer.confirm()
                : completedFuture(null));
  }

  /// Requests the leader epoch that a truncated partition waits for, if any.
  public CompletableFuture<Void> resume(Partition partition) {
    int epoch = new PartitionLink(partition).awaitedEpoch();
    return epoch < 0
        ? completedFuture(null)
        : host.update(
            LinkUpdate.of(
                new EpochRaise(partition.id().topic(), partition.id().partition(), epoch)));
  }

  private CompletableFuture<Void> copy(LocalLog local, TailBounds tail) {
    Partition partition = local.partition();
    PartitionLink.Position log = local.position();
    long offset = tail.divergence();
    var id = new TailId(log.topic().link(), log.leaderEpoch(), log.endOffset(), tail);
    if (awaitingCut.get(partition.id()) instanceof Saved saved && saved.tail.equals(id)) {
      return completedFuture(null);
    }
    var copy = newCopy(local, tail);
    var key =
        new Key(
            partition.id().topicId(), partition.id().partition(), offset, local.epochAt(offset));
    return copy.scan()
        .thenCompose(summary -> {
          if (summary.records() == 0 && summary.unreadableOffsets() == 0 && !summary.uncertain()) {
            return completedFuture(null);
          }
          return copy.write()
              .thenCompose(
                  writer -> report(id.link, key, summary).thenApply(_ -> new Saved(id, writer)))
              .thenAccept(saved -> awaitingCut.put(partition.id(), saved))
              .thenRun(() ->
                  LOG.warn(
                      "{} is truncated from offset {} to {}; {} records are saved in {}",
                      partition,
                      log.endOffset(),
                      offset,
                      summary.records(),
                      summary.sideTopic()));
        });
  }

  /// Keeps the entry of a former leader that has saved at least as much.
  private CompletableFuture<Void> report(String link, Key key, SavedTail tail) {
    if (table(link).get(host.image(), key) instanceof SavedTail stored
        && stored.toOffset() >= tail.toOffset()
        && stored.records() >= tail.records()) {
      return completedFuture(null);
    }
    return host.update(LinkUpdate.of(table(link).put(host.image(), key, tail)));
  }

  private static MetadataTable<Key, SavedTail> table(String link) {
    return MetadataTable.of(TableRegistry.TAILS, Key.CODEC, JsonCodecs.of(SavedTail.class))
        .within(link);
  }
}
