package io.millrace.simulation.audit;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// What one consumer group was told of its partitions, what its members read, and what they
/// committed.
///
/// [OneOwnerAGeneration], [CommitStays] and [Unseen] judge it at once.
///
/// An owner's time with a partition is known by the generation in which it looked up the committed
/// offset. A commit that was never answered may count as long as nobody has begun in a later one.
public final class GroupLedger {

  private final String group;
  private final Acts acts;
  private final Map<TopicPartition, Known> partitions = new LinkedHashMap<>();
  private final OneOwnerAGeneration owners;
  private long commits;

  /// A commit without an answer.
  private record Doubt(int generation, long offset) {}

  /// One partition, as the group knows it.
  private static final class Known {
    /// Offsets below it were read by some member.
    long seen;

    /// The latest generation in which somebody began to read.
    int generation = -1;

    /// The last commit that was acknowledged or found; -1 while there is none.
    long committed = -1;

    final List<Doubt> doubts = new ArrayList<>();

    @Override
    public String toString() {
      return String.format(
          "read to %d, committed %d in generation %d, in doubt %s",
          seen, committed, generation, doubts);
    }
  }

  /// @param acts takes what was committed and found
  public GroupLedger(String group, Acts acts) {
    this.group = group;
    this.acts = acts;
    this.owners = new OneOwnerAGeneration(group);
  }

  private Known of(TopicPartition partition) {
    return partitions.computeIfAbsent(partition, _ -> new Known());
  }

  /// The coordinator has told a member that the partition is its own in that generation.
  public void owned(String member, int generation, TopicPartition partition) {
    owners.owned(member, generation, partition);
  }

  /// What was acknowledged when an OffsetFetch is sent: its answer must not be older.
  public long floor(TopicPartition partition) {
    return of(partition).committed;
  }

  /// What is below has been read, and nobody will begin there again: it was acknowledged as
  /// committed, and no other commit may take its place; 0 while there is none.
  public long done(TopicPartition partition) {
    Known known = of(partition);
    long least = Math.min(known.committed, known.seen);
    for (Doubt doubt : known.doubts) {
      least = Math.min(least, doubt.offset());
    }
    return Math.max(0, least);
  }

  /// A member found this offset committed (-1: none) and begins to read there.
  ///
  /// @param floor as [#floor] told when the request was sent
  public void found(
      String member, int generation, TopicPartition partition, long offset, long floor) {
    acts.add(partition, offset, member, "found committed in generation", generation);
    Known known = of(partition);
    boolean doubtful = known.doubts.stream().anyMatch(doubt -> doubt.offset == offset);
    CommitStays.check(group, member, partition, offset, floor, doubtful);
    Unseen.check(group, member, partition, offset, known.seen);
    if (generation >= known.generation) {
      known.generation = generation;
      known.committed = offset;
      known.doubts.removeIf(doubt -> doubt.generation < generation);
    }
  }

  /// Offsets of the partition below this were read.
  public void seen(TopicPartition partition, long upTo) {
    Known known = of(partition);
    known.seen = Math.max(known.seen, upTo);
  }

  /// A commit leaves, of an owner that began in that generation. It never counts where another one
  /// has begun since, as after a process was frozen.
  public void committing(int generation, TopicPartition partition, long offset) {
    Known known = of(partition);
    if (generation >= known.generation) {
      known.doubts.add(new Doubt(generation, offset));
    }
  }

  /// A commit is answered: taken or refused.
  public void answered(int generation, TopicPartition partition, long offset, boolean taken) {
    Known known = of(partition);
    known.doubts.remove(new Doubt(generation, offset));
    acts.add(
        partition, offset, group, taken ? "committed" : "was refused", "generation " + generation);
    if (taken) {
      commits++;
      // Else a later owner has begun while the answer was on its way.
      if (generation >= known.generation) {
        known.committed = offset;
      }
    }
  }

  /// Acknowledged commits.
  public long commits() {
    return commits;
  }

  /// Generations in which somebody owned something.
  public long generations() {
    return owners.generations();
  }

  /// When all is quiet, everything that is stored has been read by the group and is committed.
  public void check(Ledger ledger) {
    ends(ledger)
        .forEach(end -> {
          if (!end.isReached()) {
            throw Unseen.atRest(
                group, end.partition(), end.offset(), end.known().seen, end.known().committed);
          }
        });
  }

  /// What is known of each partition, for people.
  @Override
  public String toString() {
    return partitions.toString();
  }

  /// Whether [#check] would pass.
  public boolean isThrough(Ledger ledger) {
    return ends(ledger).stream().allMatch(End::isReached);
  }

  private record End(TopicPartition partition, long offset, Known known) {
    boolean isReached() {
      return known.seen >= offset && known.committed == offset;
    }
  }

  private List<End> ends(Ledger ledger) {
    List<End> ends = new ArrayList<>();
    ledger
        .partitions()
        .forEach((partition, records) -> {
          if (!records.stored.isEmpty()) {
            ends.add(new End(partition, records.stored.lastKey() + 1, of(partition)));
          }
        });
    return ends;
  }
}
