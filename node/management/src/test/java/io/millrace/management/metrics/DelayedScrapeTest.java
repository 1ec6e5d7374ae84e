package io.millrace.management.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.network.quota.ClientQuotas;
import io.millrace.network.request.connection.RequestPath;
import io.millrace.network.request.gate.ConnectionGate;
import io.millrace.runtime.Disk;
import io.millrace.runtime.World;
import io.millrace.runtime.real.RealWorld;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class DelayedScrapeTest {
  @Test
  void aScrapeDoesNotWaitForALoopThatADiskHoldsUp() {
    try (RealWorld world = RealWorld.builder().build()) {
      var path =
          new RequestPath(
              world,
              new ConnectionGate(world.clock(), 11, 1),
              new ConnectionGate(world.clock(), 11, 1),
              ClientQuotas.usual(world.clock()),
              -1);
      Disk delaying = replacing(Disk.class, world.disk(), "isDelayingLoops", true);
      var metrics =
          new NodeMetrics(replacing(World.class, world, "disk", delaying), path, List.of());
      metrics.collect().join();
      var held = new CompletableFuture<Boolean>();
      var repaired = new Semaphore(0);
      world
          .loops()
          .getFirst()
          .execute(() -> {
            held.complete(true);
            repaired.acquireUninterruptibly();
          });
      held.join();
      try {
        assertThat(metrics.collect()).succeedsWithin(Duration.ofSeconds(30));
      } finally {
        repaired.release();
      }
    }
  }

  private static <T> T replacing(Class<T> type, T real, String name, Object result) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) ->
                method.getName().equals(name) ? result : method.invoke(real, arguments)));
  }
}
