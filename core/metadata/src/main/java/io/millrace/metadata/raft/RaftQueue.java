package io.millrace.metadata.raft;

import io.millrace.runtime.EventLoop;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.kafka.raft.RaftMessage;
import org.apache.kafka.raft.RaftMessageQueue;
import org.jspecify.annotations.Nullable;

/// The queue that `KafkaRaftClient` polls, without waiting: an empty queue answers at once and
/// remembers how long the client would have waited. A message passes a gate at the moment when the
/// client takes it, since what may be claimed of the quorum depends on the client's state by then.
///
/// State belongs to the loop `raft`; [#add] and [#wakeup] may come from any thread.
final class RaftQueue implements RaftMessageQueue {

  /// What the client gets to see.
  interface Gate {
    /// The message, or another in its place; null where a request has been answered already.
    ///
    /// @param answer takes the response to a request that the client is not to see
    @Nullable RaftMessage admit(RaftMessage message, Consumer<RaftMessage> answer);
  }

  /// @param future completes with the client's response to a request, or with null for a response
  private record Entry(RaftMessage message, CompletableFuture<RaftMessage> future)
      implements QueueEntry {}

  private final EventLoop loop;
  private final Runnable pump;
  private final Gate gate;
  private final ArrayDeque<Entry> messages = new ArrayDeque<>();
  private final AtomicBoolean woken = new AtomicBoolean();
  private long askedTimeoutMs;
  private boolean delivered;

  RaftQueue(EventLoop loop, Runnable pump, Gate gate) {
    this.loop = loop;
    this.pump = pump;
    this.gate = gate;
  }

  @Override
  public Optional<QueueEntry> poll(long timeoutMs) {
    askedTimeoutMs = timeoutMs;
    Entry entry = messages.poll();
    while (entry != null) {
      RaftMessage admitted = gate.admit(entry.message, entry.future::complete);
      if (admitted != null) {
        delivered = true;
        return Optional.of(new Entry(admitted, entry.future));
      }
      entry = messages.poll();
    }
    delivered = false;
    return Optional.empty();
  }

  @Override
  public CompletionStage<RaftMessage> add(RaftMessage message) {
    Entry entry = new Entry(message, new CompletableFuture<>());
    if (loop.inLoop()) {
      add(entry);
    } else {
      loop.execute(() -> add(entry));
    }
    return entry.future;
  }

  private void add(Entry entry) {
    messages.add(entry);
    wakeup();
  }

  @Override
  public boolean isEmpty() {
    return messages.isEmpty();
  }

  @Override
  public void wakeup() {
    if (woken.compareAndSet(false, true)) {
      loop.execute(this::pumpIfWoken);
    }
  }

  /// A poll that began meanwhile has done the work.
  private void pumpIfWoken() {
    if (woken.get()) {
      pump.run();
    }
  }

  /// Before each poll of the client.
  void beginPoll() {
    askedTimeoutMs = 0;
    delivered = false;
    woken.set(false);
  }

  /// After it: whether there was a message, or somebody has something for the next poll.
  boolean isBusy() {
    return delivered || !messages.isEmpty() || woken.get();
  }

  /// After it: how long the client wants to rest, 0 when it has to be polled again now. It computes
  /// its timeout before it handles a message, so one that was just handled makes the timeout void.
  long restMs() {
    return isBusy() ? 0 : Math.max(0, askedTimeoutMs);
  }
}
