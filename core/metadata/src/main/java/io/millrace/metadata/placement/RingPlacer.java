package io.millrace.metadata.placement;

import io.millrace.metadata.config.Rack;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.metadata.placement.UsableBroker;

/// Places the new partitions of one topic in a large cluster, so that each broker replicates with
/// few peers. Among many peers, each batch would need its own round trip.
///
/// The brokers form a ring in which regions and racks alternate. It depends only on their ids and
/// racks, so all topics share it. A partition's replicas are at most [#REACH] places apart, unless
/// a better spread or an unfenced broker is further away.
///
/// In each round, every unfenced broker leads one partition, and all prefer followers at the same
/// offsets. With equal racks, a round therefore gives all brokers the same number of replicas. The
/// offsets and the order of the followers keep the [Successors] even.
final class RingPlacer {
  private static final int REACH = ReplicaPeers.MAX / 2;
  private static final double GOLDEN_SECTION = 0.382;

  private static final class Member {
    final UsableBroker broker;
    final int place;
    final String rack;
    final String region;
    int follows;
    int followedBeforeRound;

    Member(UsableBroker broker, int place) {
      this.broker = broker;
      this.place = place;
      this.rack = rack(broker);
      this.region = region(broker);
    }
  }

  private final List<Member> ring;
  private final boolean hasEqualRacks;
  private final int replicas;
  private final Successors successors;
  private final Random random;

  /// @param brokers at least `replicas`, and one unfenced
  RingPlacer(List<UsableBroker> brokers, int replicas, Successors successors, Random random) {
    List<UsableBroker> byId =
        brokers.stream().sorted(Comparator.comparingInt(UsableBroker::id)).toList();
    List<UsableBroker> order =
        interleave(
            group(byId, RingPlacer::region).stream()
                .map(region -> interleave(group(region, RingPlacer::rack)))
                .toList());
    this.ring =
        IntStream.range(0, order.size()).mapToObj(i -> new Member(order.get(i), i)).toList();
    this.hasEqualRacks =
        group(byId, RingPlacer::rack).stream().map(List::size).distinct().count() == 1;
    this.replicas = replicas;
    this.successors = successors;
    this.random = random;
  }

  /// The replicas of each partition, starting with its leader.
  List<List<Integer>> place(int partitions) {
    List<Member> leaders = leaders();
    for (int i = 0; i < partitions; i++) {
      successors.addLeader(leaders.get(i % leaders.size()).broker);
    }
    int[] rankByOffset = {};
    List<List<Integer>> placed = new ArrayList<>();
    for (int i = 0; i < partitions; i++) {
      if (i % leaders.size() == 0) {
        rankByOffset = rankOffsets(leaders.subList(0, Math.min(leaders.size(), partitions - i)));
        ring.forEach(member -> member.followedBeforeRound = member.follows);
      }
      int quota = (i / leaders.size() + 1) * (replicas - 1);
      placed.add(choose(leaders.get(i % leaders.size()), rankByOffset, quota));
    }
    return placed;
  }

  /// Offsets at which the round's leaders have few successors rank first. Ties are random.
  private int[] rankOffsets(List<Member> leaders) {
    long[] takeovers = new long[ring.size()];
    for (Member leader : leaders) {
      ring.forEach(
          it -> takeovers[offset(leader, it)] += successors.count(leader.broker, it.broker));
    }
    List<Integer> offsets = new ArrayList<>(IntStream.range(0, ring.size()).boxed().toList());
    Collections.shuffle(offsets, random);
    offsets.sort(Comparator.comparingLong(offset -> takeovers[offset]));
    int[] ranks = new int[ring.size()];
    for (int rank = 0; rank < ranks.length; rank++) {
      ranks[offsets.get(rank)] = rank;
    }
    return ranks;
  }

  /// In an order that spreads even a few partitions around the ring and over the racks.
  private List<Member> leaders() {
    List<Member> unfenced = ring.stream().filter(member -> !member.broker.fenced()).toList();
    int size = unfenced.size();
    int stride =
        IntStream.iterate((int) Math.ceil(size * GOLDEN_SECTION), it -> it + 1)
            .filter(it -> BigInteger.valueOf(it).gcd(BigInteger.valueOf(size)).intValue() == 1)
            .findFirst()
            .orElseThrow();
    int start = random.nextInt(size);
    return IntStream.range(0, size)
        .mapToObj(i -> unfenced.get((start + i * stride) % size))
        .toList();
  }

  /// @param quota the followers that each broker has after this round, if all get the same
  private List<Integer> choose(Member leader, int[] rankByOffset, int quota) {
    List<Member> chosen = new ArrayList<>(List.of(leader));
    Comparator<Member> bestFirst =
        Comparator.comparingInt((Member it) -> sharing(chosen, it, member -> member.region))
            .thenComparingInt(it -> sharing(chosen, it, member -> member.rack))
            .thenComparing(it -> it.broker.fenced())
            .thenComparingInt(it -> Math.max(REACH, furthest(chosen, it)))
            // Among unequal racks, an offset leads to different racks, and cannot even them out.
            .thenComparingInt(it ->
                hasEqualRacks || chosen.size() > 1 ? 0 : successors.count(leader.broker, it.broker))
            .thenComparingInt(it -> Math.max(quota - 1, it.follows))
            .thenComparingInt(it -> it.followedBeforeRound)
            .thenComparingInt(it -> rankByOffset[offset(leader, it)]);
    while (chosen.size() < replicas) {
      Member next = ring.stream().filter(it -> !chosen.contains(it)).min(bestFirst).orElseThrow();
      next.follows++;
      chosen.add(next);
    }
    chosen
        .subList(1, replicas)
        .sort(
            Comparator.comparing((Member it) -> it.region.equals(leader.region))
                .thenComparing(it -> it.rack.equals(leader.rack))
                .thenComparingInt(it -> successors.count(leader.broker, it.broker)));
    successors.add(leader.broker, chosen.get(1).broker);
    return chosen.stream().map(member -> member.broker.id()).toList();
  }

  private static int sharing(List<Member> chosen, Member with, Function<Member, String> location) {
    int count = 0;
    for (Member member : chosen) {
      count += location.apply(member).equals(location.apply(with)) ? 1 : 0;
    }
    return count;
  }

  private int furthest(List<Member> chosen, Member from) {
    int distance = 0;
    for (Member member : chosen) {
      distance = Math.max(distance, Math.min(offset(from, member), offset(member, from)));
    }
    return distance;
  }

  private int offset(Member from, Member to) {
    return Math.floorMod(to.place - from.place, ring.size());
  }

  private static Collection<List<UsableBroker>> group(
      List<UsableBroker> brokers, Function<UsableBroker, String> key) {
    return brokers.stream()
        .collect(Collectors.groupingBy(key, TreeMap::new, Collectors.toList()))
        .values();
  }

  /// Merges the groups so that each is spread evenly over the result.
  private static List<UsableBroker> interleave(Collection<List<UsableBroker>> groups) {
    record Slot(double position, UsableBroker broker) {}
    return groups.stream()
        .flatMap(group ->
            IntStream.range(0, group.size())
                .mapToObj(i -> new Slot((i + 0.5) / group.size(), group.get(i))))
        .sorted(Comparator.comparingDouble(Slot::position))
        .map(Slot::broker)
        .toList();
  }

  private static String rack(UsableBroker broker) {
    return broker.rack().orElse("");
  }

  private static String region(UsableBroker broker) {
    return Objects.requireNonNullElse(Rack.regionOf(rack(broker)), "");
  }
}
