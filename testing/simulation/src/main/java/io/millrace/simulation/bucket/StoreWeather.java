package io.millrace.simulation.bucket;

import io.millrace.simulation.audit.Timeline;
import io.millrace.virtual.VirtualWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Which fault the store has at the moment. Spells of one fault and calm ones take turns.
public final class StoreWeather {
  private static final long LONGEST_SPELL_NANOS = 4_000_000_000L;

  private final VirtualWorld world;
  private final RandomGenerator random;
  private final Timeline timeline;
  private final List<StoreFault> faults;
  private final List<String> slowMachines = new ArrayList<>();
  private long spoiled;
  private @Nullable StoreFault fault;
  private int oneIn = 1;
  private boolean settled;

  /// @param currentListings excludes [StoreFault#OLD_LISTING], as a rebuild of the catalog requires
  public StoreWeather(
      VirtualWorld world, RandomGenerator random, Timeline timeline, boolean currentListings) {
    this.faults =
        Stream.of(StoreFault.values())
            .filter(kind -> !currentListings || kind != StoreFault.OLD_LISTING)
            .toList();
    this.world = world;
    this.random = random;
    this.timeline = timeline;
  }

  /// Begins the next spell.
  public void change() {
    if (!settled) {

      set(
          fault == null ? faults.get(random.nextInt(faults.size())) : null,
          random.nextBoolean() ? 1 : 8);
      world.at(world.nanos() + random.nextLong(LONGEST_SPELL_NANOS), this::change);
    }
  }

  /// Ends the spells. From now on every request has this fault, or none.
  public void settle(@Nullable StoreFault lasting) {
    settled = true;
    set(lasting, 1);
  }

  /// Gives all requests of one machine the fault [StoreFault#SLOW] for a time.
  public void slowDown(String machine, long nanos) {
    timeline.tell("store", "is slow for " + machine);
    slowMachines.add(machine);
    world.at(world.nanos() + nanos, () -> slowMachines.remove(machine));
  }

  boolean isSlowFor(String machine) {
    return !settled && slowMachines.contains(machine);
  }

  private void set(@Nullable StoreFault next, int share) {
    fault = next;
    oneIn = share;
    timeline.tell("store", next == null ? "is sound" : next + " for one request in " + share);
  }

  /// Whether the request at hand has this fault.
  boolean hits(StoreFault kind, RandomGenerator dice) {
    boolean hit = fault == kind && dice.nextInt(oneIn) == 0;
    spoiled += hit ? 1 : 0;
    return hit;
  }

  public boolean isFoul() {
    return fault != null;
  }

  /// How many requests had a fault.
  public long spoiled() {
    return spoiled;
  }
}
