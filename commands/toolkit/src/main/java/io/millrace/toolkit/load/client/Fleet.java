package io.millrace.toolkit.load.client;

import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.load.wire.Batches;
import io.millrace.toolkit.load.wire.Keys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;

/// The clients of a load of single batches, on several loops.
public final class Fleet implements LoadClients {
  private static final long START_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final LoadShape shape;
  private final List<LoadLoop> loops = new ArrayList<>();
  private Tally spare = new Tally();
  private long acknowledged;

  /// Starts to connect.
  ///
  /// @param config the properties of a Kafka client
  public Fleet(Map<String, Object> config, TopicDescription topic, LoadShape shape, int threads) {
    this.shape = shape;
    var keys = new Keys(shape.batch().keys(), shape.partitions());
    int count = Math.min(threads, shape.producers());
    try {
      for (int i = 0; i < count; i++) {
        loops.add(
            new LoadLoop(
                config,
                shape,
                ProducerMode.IDEMPOTENT,
                new Batches(shape.batch(), keys),
                topic,
                i,
                count));
      }
    } catch (IOException | KafkaException e) {
      close();
      throw Failures.of("starting the clients", e);
    }
  }

  @Override
  public long unready() {
    return loops.stream().mapToLong(loop -> loop.call(loop::unready)).sum();
  }

  @Override
  public void start(double rate, long batches) {
    long startNanos = LoadLoop.nowNanos() + START_DELAY_NANOS;
    for (int i = 0; i < loops.size(); i++) {
      var schedule = new Schedule(startNanos, rate, batches, i, loops.size());
      LoadLoop loop = loops.get(i);
      loop.execute(() -> loop.producers.start(schedule));
    }
  }

  @Override
  public void cancel() {
    loops.forEach(loop -> loop.execute(loop.producers::cancel));
  }

  @Override
  public long flushCommits() {
    return sumOverMembers(member -> member.flush() ? 0 : 1);
  }

  @Override
  public long commits() {
    return sumOverMembers(member -> member.commits);
  }

  private long sumOverMembers(ToLongFunction<GroupMember> value) {
    return loops.stream()
        .mapToLong(
            loop -> loop.call(() -> loop.consumers.members().stream().mapToLong(value).sum()))
        .sum();
  }

  @Override
  public Backlog backlog() {
    boolean isSending = false;
    boolean isWaiting = false;
    long[] endOffsets = new long[shape.partitions()];
    for (LoadLoop loop : loops) {
      Backlog own =
          loop.call(() -> {
            raise(endOffsets, loop.producers.endOffsets());
            return new Backlog(!loop.producers.isDone(), loop.producers.isWaiting(), 0);
          });
      isSending |= own.isSending();
      isWaiting |= own.isWaiting();
    }
    long lag =
        loops.stream().mapToLong(loop -> loop.call(() -> loop.consumers.lag(endOffsets))).sum();
    return new Backlog(isSending, isWaiting, lag);
  }

  private static void raise(long[] offsets, long[] others) {
    Arrays.setAll(offsets, partition -> Math.max(offsets[partition], others[partition]));
  }

  @Override
  public void collect(Consumer<Tally> receiver) {
    for (LoadLoop loop : loops) {
      spare = loop.swapTally(spare);
      acknowledged += spare.acknowledged;
      receiver.accept(spare);
      spare.reset();
    }
  }

  @Override
  public long[] cpuNanos() {
    return loops.stream().mapToLong(LoadLoop::cpuNanos).toArray();
  }

  @Override
  public Optional<String> lastProblem() {
    return loops.stream().map(LoadLoop::lastProblem).filter(text -> !text.isEmpty()).findFirst();
  }

  @Override
  public Verdict verdict(boolean hasStalled) {
    long[] endOffsets = endOffsets();
    long uncollected = loops.stream().mapToLong(loop -> loop.tally.acknowledged).sum();
    Verdict verdict = new Verdict(acknowledged + uncollected, 0, 0, 0, 0, 0);
    for (LoadLoop loop : loops) {
      for (Subscription subscription : loop.consumers.subscriptions()) {
        int partition = subscription.partition;
        boolean isAtEnd =
            subscription.position >= endOffsets[partition]
                || (hasStalled && subscription.isConfirmedAtEnd());
        verdict =
            verdict.plus(
                subscription.check.verdict(producer -> acknowledged(producer, partition), isAtEnd));
      }
    }
    return verdict;
  }

  @Override
  public long[] endOffsets() {
    long[] endOffsets = new long[shape.partitions()];
    loops.forEach(loop -> raise(endOffsets, loop.producers.endOffsets()));
    return endOffsets;
  }

  private int acknowledged(int producer, int partition) {
    return loops
        .get(producer % loops.size())
        .producers
        .acknowledged(producer / loops.size(), partition);
  }

  @Override
  public void close() {
    loops.forEach(LoadLoop::close);
  }
}
