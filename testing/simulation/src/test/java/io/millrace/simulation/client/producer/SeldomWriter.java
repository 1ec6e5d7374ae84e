package io.millrace.simulation.client.producer;

import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.simulation.audit.EveryRequestAnswered;
import io.millrace.simulation.client.ClusterClient;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/// An idempotent producer that has a partition to itself and writes a record to it every so often,
/// for days. It remembers when, so that retention can be judged by it. Lives on one loop.
public final class SeldomWriter {

  private final EventLoop loop;
  private final Clock clock;
  private final ClusterClient cluster;
  private final TopicPartition partition;
  private final long everyNanos;
  private final List<Long> writtenMs = new ArrayList<>();

  public SeldomWriter(
      World world, List<String> bootstrap, TopicPartition partition, long everyNanos) {
    this.loop = world.loops().getFirst();
    this.clock = world.clock();
    this.cluster = new ClusterClient(world, loop, "seldom-" + partition, bootstrap);
    this.partition = partition;
    this.everyNanos = everyNanos;
  }

  public void start() {
    loop.execute(() ->
        cluster.awaitTopic(
            partition.topic(),
            () ->
                BatchWriter.identify(
                    cluster,
                    identity ->
                        write(
                            new BatchWriter(
                                cluster, partition.topic(), identity, () -> _ -> {})))));
  }

  public TopicPartition partition() {
    return partition;
  }

  /// When each record was acknowledged, by offset, in milliseconds of the wall clock: it is the
  /// only producer, and idempotent.
  public List<Long> writtenMs() {
    return writtenMs;
  }

  private void write(BatchWriter out) {
    out.add(
        partition.partition(),
        BatchWriter.Receipt.NONE,
        new SimpleRecord(clock.wallMs(), Utils.utf8(cluster.name())));
    out.write(written -> {
      if (!written) {
        throw EveryRequestAnswered.refused(cluster.name(), out);
      }
      writtenMs.add(clock.wallMs());
      loop.schedule(everyNanos, () -> write(out));
    });
  }
}
