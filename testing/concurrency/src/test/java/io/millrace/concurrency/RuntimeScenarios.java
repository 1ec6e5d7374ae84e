package io.millrace.concurrency;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.replication.waiting.ChangeQueue;
import io.millrace.replication.waiting.ProgressWatcher;
import io.millrace.replication.waiting.Subscription;
import io.millrace.replication.waiting.Watcher;
import io.millrace.replication.waiting.Watchers;
import io.millrace.runtime.Mailbox;
import io.millrace.runtime.WorkerShare;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/// Handoffs between threads.
public final class RuntimeScenarios {
  private RuntimeScenarios() {}

  @Explores(Mailbox.class)
  public static void aMailboxDeliversEachMessageOnceAndInOrder() {
    Threads threads = new Threads();
    Mailbox mailbox = new Mailbox(threads.newLoop(), () -> {});
    List<Integer> delivered = new ArrayList<>();
    IntConsumer post =
        message -> {
          Threads.maySwitch();
          mailbox.post(() -> delivered.add(message));
        };
    post.accept(1);
    threads.run(() -> IntStream.of(2, 3).forEach(post), () -> post.accept(4));
    assertThat(delivered).hasSize(4).containsSubsequence(1, 2, 3).containsSubsequence(1, 4);
  }

  @Explores(WorkerShare.class)
  public static void aWorkerShareRunsEveryJobWithinItsLimit() {
    Threads threads = new Threads();
    WorkerShare share = new WorkerShare(threads, 1);
    AtomicInteger running = new AtomicInteger();
    AtomicInteger finished = new AtomicInteger();
    Runnable submit =
        () ->
            share.execute(() -> {
              assertThat(running.incrementAndGet()).isOne();
              Threads.maySwitch();
              finished.incrementAndGet();
              running.decrementAndGet();
            });
    submit.run();
    threads.run(submit, submit);
    assertThat(finished).hasValue(3);
  }

  @Explores({Watchers.class, ProgressWatcher.class})
  public static void everyWatcherSeesTheLastProgress() {
    Threads threads = new Threads();
    Watchers watchers = new Watchers();
    AtomicInteger progress = new AtomicInteger();
    Map<Watcher, Integer> seen = new ConcurrentHashMap<>();
    Runnable watch =
        () -> {
          Watcher watcher =
              new ProgressWatcher(new Mailbox(threads.newLoop(), () -> {})) {
                @Override
                protected void onProgress() {
                  seen.put(this, progress.get());
                }
              };
          watchers.add(watcher);
          progress.incrementAndGet();
          watchers.signal();
        };
    threads.run(watch, watch, () -> watchers.add(() -> {}));
    assertThat(seen.values()).containsExactly(2, 2);
  }

  @Explores({Watchers.class, Subscription.class, ChangeQueue.class})
  public static void everySubscriberSeesTheLastChange() {
    Threads threads = new Threads();
    Watchers partition = new Watchers();
    AtomicInteger highWatermark = new AtomicInteger();
    Map<Object, Integer> seen = new ConcurrentHashMap<>();
    Runnable subscribeAndChange =
        () -> {
          ChangeQueue<Watchers> changes = new ChangeQueue<>();
          new Subscription<>(changes, partition).subscribe(partition);
          seen.put(changes, highWatermark.get());
          changes.await(
              new ProgressWatcher(new Mailbox(threads.newLoop(), () -> {})) {
                @Override
                protected void onProgress() {
                  changes.take();
                  while (changes.poll() != null) {
                    seen.put(changes, highWatermark.get());
                  }
                }
              });
          highWatermark.incrementAndGet();
          partition.signal();
        };
    threads.run(subscribeAndChange, subscribeAndChange, subscribeAndChange);
    assertThat(seen.values()).containsExactly(3, 3, 3);
  }
}
