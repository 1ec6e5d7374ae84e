package io.millrace.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WorkerShareTest {

  private final ArrayDeque<Runnable> queued = new ArrayDeque<>();
  private final Workers workers = queued::add;
  private final WorkerShare removals = new WorkerShare(workers, 1);
  private final List<String> done = new ArrayList<>();

  private void runAll() {
    while (!queued.isEmpty()) {
      queued.remove().run();
    }
  }

  @Test
  void aFlushWaitsForOneRemovalOfMany() {
    removals.execute(() -> done.add("orders-0"));
    removals.execute(() -> done.add("orders-1"));
    removals.execute(() -> done.add("orders-2"));
    workers.execute(() -> done.add("flush"));

    runAll();

    assertThat(done).containsExactly("orders-0", "flush", "orders-1", "orders-2");
  }

  @Test
  void jobsGoOnAfterOneHasFailedAndAfterAPause() {
    removals.execute(() -> {
      throw new IllegalStateException();
    });
    removals.execute(() -> done.add("behind the failure"));

    assertThatIllegalStateException().isThrownBy(this::runAll);
    runAll();
    removals.execute(() -> done.add("later"));
    runAll();

    assertThat(done).containsExactly("behind the failure", "later");
  }
}
