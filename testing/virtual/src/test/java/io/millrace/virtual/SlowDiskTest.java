package io.millrace.virtual;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.DiskFile;
import io.millrace.runtime.Mailbox;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SlowDiskTest {

  private static final long MS = 1_000_000;

  private final VirtualWorld world = VirtualWorld.builder(3).loops(2).build();
  private final VirtualNode node = world.node("n1");

  private void sync() {
    try {
      DiskFile file = node.disk().open(Path.of("/file"));
      file.sync();
      file.release();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aDiskIsQuickAgainInTheMiddleOfAJob() {
    CompletableFuture<Long> end = new CompletableFuture<>();
    node.disk().faults().syncNanos(8 * MS).slow(200, 500 * MS);
    node.workers()
        .execute(() -> {
          for (int i = 0; i < 10; i++) {
            sync();
          }
          end.complete(world.nanos());
        });
    assertThat(world.await(end, 100 * MS)).isBetween(500 * MS, 700 * MS);
  }

  @Test
  void aHeldJobDoesNotWaitForAllSyncsOfAnother() {
    CompletableFuture<Void> other = new CompletableFuture<>();
    node.disk().faults().syncNanos(8 * MS);
    node.workers()
        .execute(() -> {
          node.workers().execute(() -> other.complete(null));
          world.letGo(true);
          for (int i = 0; i < 100; i++) {
            sync();
          }
        });
    world.runFor(100 * MS);
    assertThat(other).isDone();
  }

  @Test
  void aSlowJobHoldsBackNoMessagesOfOthers() {
    Mailbox mailbox = new Mailbox(node.loops().getFirst(), () -> {});
    CompletableFuture<Void> ofJob = new CompletableFuture<>();
    CompletableFuture<Void> ofLoop = new CompletableFuture<>();
    node.disk().faults().syncNanos(3_000 * MS);
    node.workers()
        .execute(() -> {
          sync();
          mailbox.post(() -> ofJob.complete(null));
        });
    node.loops().getLast().schedule(10 * MS, () -> mailbox.post(() -> ofLoop.complete(null)));
    world.runFor(100 * MS);
    assertThat(ofJob).isDone();
    assertThat(ofLoop).isDone();
  }
}
