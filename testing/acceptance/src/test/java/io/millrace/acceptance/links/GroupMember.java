package io.millrace.acceptance.links;

import static io.millrace.acceptance.harness.Clients.get;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.errors.RebalanceInProgressException;

/// A Java consumer that polls and commits on its own thread.
final class GroupMember implements AutoCloseable {
  private final Queue<String> values = new ConcurrentLinkedQueue<>();
  private final FutureTask<Void> task;
  private volatile int committed;
  private volatile boolean stopping;

  /// The group has the name of its protocol.
  GroupMember(Clients clients, String topic, String protocol) {
    Consumer<String, String> consumer =
        protocol.equals("classic")
            ? clients.consumer(
                "group.id", protocol, "session.timeout.ms", 6_000, "heartbeat.interval.ms", 500)
            : clients.consumer("group.id", protocol, "group.protocol", protocol);
    task = new FutureTask<>(() -> consume(consumer, topic), null);
    Thread.ofPlatform().daemon().start(task);
  }

  private void consume(Consumer<String, String> consumer, String topic) {
    try {
      consumer.subscribe(List.of(topic));
      while (!stopping) {
        consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
        if (values.size() > committed && !consumer.assignment().isEmpty()) {
          commit(consumer);
        }
      }
    } finally {
      consumer.close(CloseOptions.timeout(Duration.ofSeconds(1)));
    }
  }

  private void commit(Consumer<String, String> consumer) {
    try {
      consumer.commitSync();
      committed = values.size();
    } catch (CommitFailedException | RebalanceInProgressException _) {
      // The next poll rejoins the group.
    }
  }

  /// Waits until it has consumed and committed these values, and returns all it has consumed.
  List<String> await(List<String> expected) {
    Await.until(
        "the member has committed " + expected,
        () -> List.copyOf(values),
        seen -> task.isDone() || (seen.containsAll(expected) && committed == seen.size()));
    if (task.isDone()) {
      throw new AssertionError("the consumer has failed", task.exceptionNow());
    }
    return List.copyOf(values);
  }

  @Override
  public void close() {
    stopping = true;
    get(task);
  }
}
