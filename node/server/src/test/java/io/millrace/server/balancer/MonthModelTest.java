package io.millrace.server.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.balance.Plan;
import io.millrace.admin.balance.Volume;
import io.millrace.admin.report.RepairStatus.Obstacle;
import io.millrace.config.BalancerSettings;
import io.millrace.metadata.image.TestImages;
import io.millrace.metadata.placement.RegionPlacer;
import io.millrace.runtime.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.placement.ClusterDescriber;
import org.apache.kafka.metadata.placement.PlacementSpec;
import org.apache.kafka.metadata.placement.UsableBroker;
import org.junit.jupiter.api.Test;

/// A month of the sizing example without an operator: 78 brokers in three zones, with four disks of
/// 7.5 TB each, and 2,520 partitions of 240 GB.
///
/// The placer, the countdown and the planner are the real ones; no broker runs. A copy takes a
/// fixed time, and failovers and catching up take none. `docs/operate/sizing.md` has the results.
class MonthModelTest {
  private static final int BROKERS = 78;
  private static final int DISKS = 4;
  private static final int PARTITIONS = 2_520;
  private static final long DISK_BYTES = 7_500_000_000_000L;
  private static final long PARTITION_BYTES = 240_000_000_000L;

  /// At the 90 MB/s that `millrace size` assumes.
  private static final int COPY_MINUTES = 45;

  private static final int DAY = 24 * 60;
  private static final int MONTH = 30 * DAY;
  private static final int ZONE_OUTAGE = 24 * DAY;
  private static final int UPGRADE = 27 * DAY;
  private static final Uuid TOPIC = new Uuid(5, 6);

  @Test
  void repairsKeepEveryPartitionWritable() {
    Month with = new Month(true).run();
    Month without = new Month(false).run();
    System.out.printf("with repairs: %s%nwithout: %s%n", with, without);

    assertThat(with.unwritableMinutes).isZero();
    assertThat(with.longestRebuildMinutes)
        .as("the countdown, and four rounds as in `size`")
        .isEqualTo(15 + 3 * 60);
    assertThat(with.longestDegradedMinutes).as("the zone's outage").isEqualTo(6 * 60);
    assertThat(without.unwritableMinutes).isPositive();
    assertThat(without.longestDegradedMinutes).isGreaterThan(MONTH / 2);
  }

  private record Replica(int broker, int disk) {
    Uuid directory() {
      return new Uuid(broker + 1, disk);
    }
  }

  private record Copy(Replica from, Replica to, int endMinute) {}

  private static final class Month implements Clock {
    private final BalancerSettings settings;
    private final RepairClock countdown = new RepairClock(this);
    private final List<List<Replica>> partitions = new ArrayList<>();
    private final Map<Replica, Integer> perDisk = new HashMap<>();
    private final Map<Integer, Copy> copies = new TreeMap<>();
    private final Set<Replica> deadDisks = new HashSet<>();
    private final Set<Integer> deadBrokers = new HashSet<>();
    private final int[] degradedMinutes = new int[PARTITIONS];
    private int minute;
    long unwritableMinutes;
    int longestDegradedMinutes;
    int longestRebuildMinutes;

    Month(boolean repairs) {
      settings = BalancerSettings.of(Map.of(BalancerSettings.MODE, repairs ? "repair" : "off"));
      List<UsableBroker> brokers =
          IntStream.range(0, BROKERS)
              .mapToObj(id -> new UsableBroker(id, Optional.of(zone(id)), false))
              .toList();
      var cluster =
          new ClusterDescriber() {
            @Override
            public Iterator<UsableBroker> usableBrokers() {
              return brokers.iterator();
            }

            @Override
            public Uuid defaultDir(int broker) {
              return new Replica(broker, 0).directory();
            }
          };
      new RegionPlacer(new Random(1))
          .place(new PlacementSpec(0, PARTITIONS, (short) 3), cluster)
          .assignments()
          .forEach(it ->
              partitions.add(new ArrayList<>(it.replicas().stream().map(this::create).toList())));
    }

    /// Five disks and three brokers die, in the zones in turn and three days apart.
    Month run() {
      var random = new Random(1);
      while (minute < MONTH) {
        if (minute % (3 * DAY) == DAY && minute < ZONE_OUTAGE) {
          int failure = minute / (3 * DAY);
          int broker = 3 * random.nextInt(BROKERS / 3) + failure % 3;
          if (failure % 4 == 0 || failure == 2) {
            deadBrokers.add(broker);
          } else {
            deadDisks.add(new Replica(broker, random.nextInt(DISKS)));
          }
        }
        finishCopies();
        int step = settings.mode().repairs() && repair() ? 15 : DAY - minute % DAY;
        if (minute >= ZONE_OUTAGE && minute < ZONE_OUTAGE + 360) {
          step = Math.min(step, Math.min(60, ZONE_OUTAGE + 360 - minute));
        } else if (minute >= UPGRADE && minute < UPGRADE + 5 * BROKERS) {
          step = 5;
        }
        account(step);
        longestRebuildMinutes =
            minute < ZONE_OUTAGE ? longestDegradedMinutes : longestRebuildMinutes;
        minute += step;
      }
      return this;
    }

    /// The zone is down for six hours, and each broker for five minutes of the upgrade.
    private boolean isDown(int broker) {
      return deadBrokers.contains(broker)
          || (minute >= ZONE_OUTAGE && minute < ZONE_OUTAGE + 360 && broker % 3 == 0)
          || (minute >= UPGRADE && (minute - UPGRADE) / 5 == broker);
    }

    private boolean isInSync(Replica replica) {
      return !isDown(replica.broker) && !deadDisks.contains(replica);
    }

    private void account(int minutes) {
      for (int i = 0; i < PARTITIONS; i++) {
        long inSync = partitions.get(i).stream().filter(this::isInSync).count();
        unwritableMinutes += inSync < 2 ? minutes : 0;
        degradedMinutes[i] = inSync < 3 ? degradedMinutes[i] + minutes : 0;
        longestDegradedMinutes = Math.max(longestDegradedMinutes, degradedMinutes[i]);
      }
    }

    private void finishCopies() {
      copies
          .entrySet()
          .removeIf(it -> {
            boolean done = it.getValue().endMinute <= minute && isInSync(it.getValue().to);
            if (done) {
              partitions.get(it.getKey()).remove(it.getValue().from);
              partitions.get(it.getKey()).add(it.getValue().to);
            }
            return done;
          });
    }

    /// @return whether a countdown or a copy is running
    private boolean repair() {
      MetadataImage image = image();
      countdown.onCluster(image.cluster());
      Set<Failure> failures = Failure.findAll(image);
      Obstacle outage = Failure.outage(image.cluster(), failures);
      Set<Failure> lost = countdown.track(failures, outage != null, settings.repairAfterMs());
      if (lost.isEmpty()) {
        return !failures.isEmpty();
      }
      RepairPlan plan =
          RepairPlan.of(ClusterState.of(image, usage(), settings, Set.of()), lost, outage);
      for (Plan.Change change : plan.start) {
        int index = change.partition().partition();
        Replica from =
            partitions.get(index).stream()
                .filter(it -> !change.to().contains(it.broker))
                .findFirst()
                .orElseThrow();
        assertThat(isInSync(from)).as("only lost replicas move").isFalse();
        copies.put(index, new Copy(from, create(change.to().getLast()), minute + COPY_MINUTES));
      }
      return plan.copying + plan.scheduled > 0;
    }

    /// On the emptiest disk.
    private Replica create(int broker) {
      Replica replica =
          disks(broker).stream()
              .min(Comparator.comparing(it -> perDisk.getOrDefault(it, 0)))
              .orElseThrow();
      perDisk.merge(replica, 1, Integer::sum);
      return replica;
    }

    private List<Replica> disks(int broker) {
      return IntStream.range(0, DISKS)
          .mapToObj(disk -> new Replica(broker, disk))
          .filter(it -> !deadDisks.contains(it))
          .toList();
    }

    private MetadataImage image() {
      List<ApiMessage> records =
          new ArrayList<>(List.of(new TopicRecord().setName("orders").setTopicId(TOPIC)));
      for (int id = 0; id < BROKERS; id++) {
        records.add(
            TestImages.broker(id, 7, "n" + id, 9092)
                .setRack(zone(id))
                .setFenced(isDown(id))
                .setLogDirs(disks(id).stream().map(Replica::directory).toList()));
      }
      for (int i = 0; i < PARTITIONS; i++) {
        List<Replica> replicas = new ArrayList<>(partitions.get(i));
        List<Integer> isr = replicas.stream().filter(this::isInSync).map(Replica::broker).toList();
        var record =
            TestImages.partition(TOPIC, i, 0)
                .setIsr(isr)
                .setLeader(isr.isEmpty() ? -1 : isr.getFirst());
        if (copies.get(i) instanceof Copy copy) {
          replicas.add(copy.to);
          record
              .setAddingReplicas(List.of(copy.to.broker))
              .setRemovingReplicas(List.of(copy.from.broker));
        }
        records.add(
            record
                .setReplicas(replicas.stream().map(Replica::broker).toList())
                .setDirectories(replicas.stream().map(Replica::directory).toList()));
      }
      return TestImages.apply(MetadataImage.EMPTY, records.toArray(ApiMessage[]::new));
    }

    /// Running copies are still empty.
    private DiskUsage usage() {
      var usage = new DiskUsage(new TreeMap<>(), Map.of(), new HashMap<>(), Set.of(), _ -> 0);
      long[] used = new long[BROKERS];
      for (int i = 0; i < PARTITIONS; i++) {
        Map<Integer, Long> sizes = new TreeMap<>();
        partitions.get(i).stream()
            .filter(this::isInSync)
            .forEach(it -> {
              sizes.put(it.broker, PARTITION_BYTES);
              used[it.broker] += PARTITION_BYTES;
            });
        usage.replicaBytes().put(TestCluster.orders(i), sizes);
      }
      for (int id = 0; id < BROKERS; id++) {
        long total = disks(id).size() * DISK_BYTES;
        usage.disks().put(id, new Volume(total, total - used[id]));
      }
      return usage;
    }

    private static String zone(int broker) {
      return "zone-" + broker % 3;
    }

    @Override
    public long wallMs() {
      return minute * 60_000L;
    }

    @Override
    public long nanos() {
      return wallMs() * 1_000_000;
    }

    @Override
    public String toString() {
      return "%.4f %% writable, at most %.1f hours with two copies or fewer"
          .formatted(
              100 - 100.0 * unwritableMinutes / MONTH / PARTITIONS, longestDegradedMinutes / 60.0);
    }
  }
}
