package io.millrace.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.audit.Timeline;
import io.millrace.simulation.bucket.Bucket;
import io.millrace.simulation.bucket.StoreWeather;
import io.millrace.simulation.bucket.VirtualObjectStore;
import io.millrace.tiering.store.Owner;
import io.millrace.tiering.store.StoreSettings;
import io.millrace.tiering.store.objects.KeyRing;
import io.millrace.tiering.store.objects.ObjectSegmentStore;
import io.millrace.tiering.store.objects.Takeovers.Ownership;
import io.millrace.tiering.store.transfer.Call;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// Overlapping restores of one store, in virtual time.
class TakeoverTest {
  private static final TopicIdPartition ORDERS = new TopicIdPartition(new Uuid(1, 2), 0, "orders");
  private static final long MINUTE = 60_000_000_000L;

  private static final class Restores {
    final Bucket bucket = new Bucket(_ -> {});
    final VirtualWorld world;

    Restores(long seed) {
      world = VirtualWorld.builder(seed).build();
    }

    CompletableFuture<Boolean> start(String process, String clusterId) {
      VirtualNode node = world.node(process);
      var weather = new StoreWeather(world, new Random(1), new Timeline(world::nanos), false);
      var store =
          new ObjectSegmentStore(
              new VirtualObjectStore(world, node, bucket, weather),
              KeyRing.EMPTY,
              new StoreSettings(Map.of()),
              node);
      var takeovers = store.takeovers(node.loops().getFirst());
      var owner = new Owner(clusterId, 1_000);
      return takeovers
          .takeOver(ORDERS, new Ownership(Optional.empty(), false, false), owner)
          .flatMap(won -> won ? takeovers.confirm(ORDERS, owner) : Call.of(false))
          .toFuture();
    }

    void expectOnlyOwner(String clusterId) {
      assertThat(bucket.below("").keySet())
          .singleElement()
          .asString()
          .endsWith(clusterId + ".owner");
    }
  }

  @Test
  void exactlyOneWinsEvenAmongClustersWithOneId() {
    for (long seed = 0; seed < 100; seed++) {
      var restores = new Restores(seed);
      List<String> clusters = List.of("east", "west", "west");
      var results =
          Stream.of(0, 1, 2).map(i -> restores.start("restore" + i, clusters.get(i))).toList();

      List<Boolean> won = results.stream().map(it -> restores.world.await(it, MINUTE)).toList();

      assertThat(won).as("seed %d", seed).containsOnlyOnce(true);
      restores.expectOnlyOwner(clusters.get(won.indexOf(true)));
    }
  }

  @Test
  void theLockOfAKilledRestoreExpires() {
    var restores = new Restores(1);
    var _ = restores.start("killed", "east");
    restores.world.runUntil(() -> !restores.bucket.below("probes/").isEmpty(), MINUTE);
    restores.world.node("killed").kill();

    assertThat(restores.world.await(restores.start("next", "west"), MINUTE)).isTrue();
    restores.expectOnlyOwner("west");
  }
}
