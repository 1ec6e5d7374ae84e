package io.millrace.replication.partition;

import io.millrace.log.DamageEnd;
import io.millrace.log.RangeWrite;
import io.millrace.log.RepairOutcome;
import io.millrace.log.compact.Compactor;
import io.millrace.log.history.Decision;
import io.millrace.log.history.Facts;
import io.millrace.log.history.Policy;
import io.millrace.log.history.RangeFit;
import io.millrace.log.history.Role;
import io.millrace.log.hosted.LogOwner;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.log.segment.CorruptRange;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// What is corrupt in a partition's log on this broker, for those who repair it
/// ([io.millrace.replication.repair.CorruptionRepairs]). Any thread.
public final class PartitionCorruption {

  private final Guard guard;
  private final Replica replica;

  /// How often a batch was found undecodable. A source may have the same batch, so each attempt
  /// starts with another one.
  private int replacements;

  /// The ranges that the operator has given up.
  private List<CorruptRange> abandoned = List.of();

  PartitionCorruption(Replica replica) {
    this.guard = replica.guard();
    this.replica = replica;
  }

  /// The other replicas, in the order in which they are likely to have what this one lacks.
  public List<Integer> sources() {
    return guard.inspect(replica -> {
      List<Integer> sources = new ArrayList<>(replica.others());
      Collections.rotate(sources, replacements);
      return sources;
    });
  }

  /// Whether this replica leads, and its log ends with this range: until that is repaired, no
  /// follower hears what is committed.
  public boolean isLeadersEnd(CorruptRange range) {
    return guard.inspect(replica ->
        replica.isUsable()
            && replica.isLeading()
            && replica.log().knownEnd() < replica.log().logEndOffset()
            && replica.log().knownEnd() == range.firstOffset());
  }

  /// Writes another replica's bytes over a corrupt range ([io.millrace.log.RangeRepair#repair]).
  /// Blocks.
  public RepairOutcome repair(CorruptRange range, ByteBuffer bytes, int position, int length) {
    RepairOutcome[] outcome = {RepairOutcome.GONE};
    try {
      replica
          .host()
          .maintain(
              replica.partition(),
              () -> {
                RepairOutcome begun =
                    maintained(log -> log.repairs().begin(range, bytes, position, length));
                if (begun != null) {
                  outcome[0] =
                      begun instanceof RepairOutcome.Fits(var write) ? write(write) : begun;
                }
              });
    } catch (IOException e) {
      replica.host().onDiskFailure(replica.partition(), e);
      return RepairOutcome.GONE;
    }
    return outcome[0];
  }

  /// A step under the guard, within [ReplicaHost#maintain]: nobody cuts the log meanwhile. Who is
  /// about to cut it waits, and nobody else may use the log then ([Replica#isUsable]), but a repair
  /// comes to its end first. Readers would be refused for good what is whole again.
  ///
  /// @return null if the replica has no log
  private <T> @Nullable T maintained(LogOwner.LogFunction<T> step) throws IOException {
    Optional<T> result =
        guard.step(_ ->
            Optional.ofNullable(replica.lifecycle().hasLog() ? step.apply(replica.log()) : null));
    return result.orElse(null);
  }

  private RepairOutcome write(RangeWrite write) throws IOException {
    try {
      write.run();
      RepairOutcome outcome =
          maintained(log -> {
            long end = log.logEndOffset();
            RepairOutcome finished = write.finish();
            LeaderReplica leader = replica.leader();
            if (log.logEndOffset() > end && leader != null) {
              leader.onEndRepaired();
            }
            return finished;
          });
      return outcome == null ? RepairOutcome.GONE : outcome;
    } finally {
      write.release();
    }
  }

  /// Whether a lost file began with deleted records, which no replica serves any more.
  public boolean spansLogStart(CorruptRange range) {
    return guard.inspect(replica ->
        replica.isUsable()
            && replica.log().inventory().isIncomplete(range.segmentOffset())
            && range.firstOffset() < replica.log().logStartOffset()
            && range.nextOffset() > replica.log().logStartOffset());
  }

  /// The repair's next step with batches that do not fit. `READ` asks for all offsets of the
  /// [#replaceable] range.
  public Decision decide(CorruptRange range, RangeFit fit) {
    return guard.inspect(
        replica -> replica.isUsable() ? decide(Role.REPAIR, range, fit) : Decision.Keep.WAIT);
  }

  /// Under the guard.
  Decision decide(Role role, CorruptRange range, RangeFit fit) {
    boolean lostFile = replica.log().inventory().isIncomplete(range.segmentOffset());
    return Policy.decide(
        role,
        fit.toComparison(range.firstOffset(), lostFile || replica.mayBeCompacted()),
        ReplicaFacts.of(
            replica,
            lostFile && replica.state().isEligible(replica.brokerId())
                ? Facts.Corruption.LOST_WHILE_ELIGIBLE
                : Facts.Corruption.CORRUPT));
  }

  /// All that is corrupt in the range's segment, to be replaced as a whole.
  public @Nullable CorruptRange replaceable(CorruptRange range) {
    return guard.<@Nullable CorruptRange>inspect(replica -> {
      if (!replica.isUsable()) {
        return null;
      }
      CorruptRange all = null;
      for (CorruptRange one : replica.log().corruption()) {
        if (one.segmentOffset() == range.segmentOffset()) {
          all = all == null ? one : all.upTo(one);
        }
      }
      return all;
    });
  }

  /// Puts another replica's batches in the place of a range, in a new segment ([Compactor#refill]).
  /// Blocks.
  ///
  /// @return whether it is whole now
  public boolean replace(CorruptRange range, DiskFile batches, Compactor compactor) {
    boolean whole = false;
    try {
      OwnedLog log = new OwnedLog(replica.hosted(), replica.partition());
      whole = compactor.refill(log, range, batches);
      if (whole) {
        replica.host().maintain(replica.partition(), () -> endDamageOf(range.segmentOffset()));
      }
    } catch (IOException e) {
      replica.host().onDiskFailure(replica.partition(), e);
    }
    if (whole) {
      tellReaders();
    }
    return whole;
  }

  /// Makes a repair durable, and lets those go on who were refused the range. Blocks.
  public void sync(CorruptRange range, DiskFile repaired) {
    try {
      repaired.sync();
      replica.host().maintain(replica.partition(), () -> endDamage(range));
    } catch (IOException e) {
      replica.host().onDiskFailure(replica.partition(), e);
    } finally {
      repaired.release();
    }
    tellReaders();
  }

  private void endDamageOf(long segmentOffset) throws IOException {
    List<CorruptRange> damage = maintained(log -> List.copyOf(log.damage()));
    for (CorruptRange range : damage == null ? List.<CorruptRange>of() : damage) {
      if (range.segmentOffset() == segmentOffset) {
        endDamage(range);
      }
    }
  }

  /// Lets the log take appends again where this range was the last damage. Compaction may exchange
  /// segments meanwhile, and then what was built from them is built again.
  private void endDamage(CorruptRange range) throws IOException {
    while (!tryToEndDamage(range)) {}
  }

  private boolean tryToEndDamage(CorruptRange range) throws IOException {
    DamageEnd end = maintained(log -> log.repairs().beginDamageEnd(range));
    if (end == null) {
      return true;
    }
    end.build();
    Boolean isOver =
        maintained(log -> {
          boolean ended = log.repairs().endDamage(range, end);
          log.producers().onHighWatermark(replica.highWatermark());
          return ended;
        });
    return isOver == null || isOver;
  }

  private void tellReaders() {
    guard.run(effects -> {
      replica.markProgress();
      if (replica.isUsable() && replica.acknowledgedEnd() < replica.log().logEndOffset()) {
        // What the repair has added to the log's end is committed only when it counts as synced.
        effects.flush();
      }
    });
  }

  /// Nobody has this range: readers are told so.
  ///
  /// @return the range as the log has it now
  public CorruptRange markLost(CorruptRange range) {
    return guard.update(_ -> {
      if (!replica.isUsable()) {
        return range;
      }
      replica.log().repairs().markLost(range, true);
      return range.asLost(true);
    });
  }

  /// Whether it still is, or may be, since the log is being cut.
  public boolean contains(CorruptRange range) {
    return guard.inspect(replica ->
        replica.lifecycle().hasLog()
            && (replica.lifecycle().isRewriting() || replica.log().corruption().contains(range)));
  }

  /// The corrupt range that contains an offset, if any.
  public @Nullable CorruptRange rangeAt(long offset) {
    return guard.<@Nullable CorruptRange>inspect(replica ->
        replica.isUsable()
            ? replica.log().corruption().stream()
                .filter(range -> range.firstOffset() <= offset && offset < range.nextOffset())
                .findFirst()
                .orElse(null)
            : null);
  }

  /// Permits the repair to remove a range that no replica has.
  public void abandon(CorruptRange range) {
    guard.run(_ ->
        abandoned =
            Stream.concat(abandoned.stream(), Stream.of(range.asLost(true))).distinct().toList());
  }

  public boolean isAbandoned(CorruptRange range) {
    return guard.inspect(_ -> abandoned.contains(range.asLost(true)));
  }

  /// An empty batch with the offsets of a lost, abandoned range; null for any other range.
  public @Nullable ByteBuffer placeholder(CorruptRange range) {
    return guard.<@Nullable ByteBuffer>inspect(replica -> {
      if (!replica.isUsable() || !abandoned.contains(range)) {
        return null;
      }
      ByteBuffer batch = ByteBuffer.allocateDirect(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
      DefaultRecordBatch.writeEmptyHeader(
          batch,
          RecordBatch.MAGIC_VALUE_V2,
          RecordBatch.NO_PRODUCER_ID,
          RecordBatch.NO_PRODUCER_EPOCH,
          RecordBatch.NO_SEQUENCE,
          range.firstOffset(),
          range.nextOffset() - 1,
          replica.log().epochs().epochForOffset(range.firstOffset()),
          TimestampType.CREATE_TIME,
          RecordBatch.NO_TIMESTAMP,
          false,
          false);
      return batch.flip();
    });
  }

  /// Repairs a batch that has a valid checksum but cannot be decoded. Followers cannot fetch it
  /// meanwhile, so this does nothing unless one of them has it already. Blocks.
  public void replaceBatch(long baseOffset) {
    @Nullable CorruptRange[] noted = new CorruptRange[1];
    try {
      guard.runOnLog(log -> {
        if (baseOffset < replica.highWatermark()
            && replica.others().stream().anyMatch(replica.state()::isInSync)) {
          noted[0] = log.repairs().noteBatch(baseOffset);
          replacements++;
        }
      });
    } catch (IOException e) {
      // The scrub tells corruption from a failed disk.
      replica.host().suspect(replica.partition(), baseOffset);
    }
    if (noted[0] instanceof CorruptRange range) {
      replica.host().repair(replica.partition(), range);
    }
  }
}
