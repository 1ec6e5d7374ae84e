package io.millrace.benchmark.tier;

import io.millrace.benchmark.batch.BatchLoad;
import io.millrace.benchmark.broker.Command;
import io.millrace.benchmark.broker.KafkaLibrary;
import io.millrace.benchmark.busy.Neighbour;
import io.millrace.benchmark.busy.Neighbours;
import io.millrace.benchmark.load.BatchClients;
import io.millrace.benchmark.load.Filled;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.Nodes;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.Payload;
import io.millrace.runtime.CacheLines;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.utils.internals.AppInfoParser;

/// Copies to and from a folder as the remote store. Kafka always uses `LocalTieredStorage`.
public final class Tiering {
  private static final double TAIL_RATE = 2_000;
  private static final String COMMON =
      """
      log.segment.bytes=%d
      log.initial.task.delay.ms=500
      log.retention.check.interval.ms=500
      remote.log.manager.task.interval.ms=500
      remote.fetch.max.wait.ms=10000
      follower.fetch.last.tiered.offset.enable=true
      remote.log.metadata.manager.listener.name=PLAINTEXT
      rlmm.config.remote.log.metadata.topic.num.partitions=1
      rlmm.config.remote.log.metadata.topic.replication.factor=1
      rlmm.config.remote.log.metadata.topic.min.isr=1
      # Smaller than any backlog, so that every round reads from the store.
      tier.cache.bytes=134217728
      """
          .formatted(Backlog.SEGMENT_BYTES);

  private static final String PLUGIN =
      """
      remote.log.storage.system.enable=true
      remote.log.storage.manager.class.name=org.apache.kafka.server.log.remote.storage.LocalTieredStorage
      remote.log.storage.manager.class.path=%s
      rsm.config.dir=%s
      """;

  private Tiering() {}

  /// @param usesPlugin whether Millrace has Kafka's plugin too, and not its own folder store
  public static Nodes nodes(int count, boolean usesPlugin) {
    return trial -> {
      String store =
          usesPlugin || trial.isKafka()
              ? PLUGIN.formatted(KafkaLibrary.tierPlugin(AppInfoParser.getVersion()), store(trial))
              : "tier.store=file:" + store(trial) + "\n";
      return Nodes.of(count, COMMON + store).form(trial);
    };
  }

  private static Path store(Trial trial) {
    return trial.product().logDirectory().resolveSibling(trial.row() + "-store");
  }

  public static Measurement upload(Trial run) throws IOException {
    Backlog backlog = Backlog.of(run, run.scale().bulkBytes());
    Meter meter = run.meter();
    long bytes = backlog.upload();
    return Figures.COSTS
        .and(Metric.CPU_SECONDS_PER_GB)
        .measure(meter.stop(), 0, bytes)
        .noting(backlog.offload().readBack());
  }

  /// One consumer reads a remote partition once, after a plain reader has read the same files.
  public static Measurement backlog(Trial run) throws IOException {
    Filled remote = Backlog.of(run, run.scale().bulkBytes()).offload();
    List<Path> files;
    try (Stream<Path> all = Files.walk(store(run))) {
      String segment = ".*" + remote.topic().id() + ".*\\.log";
      files = all.filter(file -> file.toString().matches(segment)).sorted().toList();
    }
    dropFromPageCache(files, store(run));
    double plain = megabytesPerSecond(files);
    dropFromPageCache(files, store(run));
    Meter meter = run.meter();
    String checked = remote.readBack();
    return Figures.THROUGHPUT
        .measure(meter.stop(), 0, run.scale().bulkBytes())
        .with(Metric.STORE_MEGABYTES_PER_SECOND, plain)
        .noting(checked);
  }

  private static void dropFromPageCache(List<Path> files, Path store) throws IOException {
    for (Path file : files) {
      Command.run(List.of("dd", "if=" + file, "iflag=nocache", "count=0"), store);
    }
  }

  private static double megabytesPerSecond(List<Path> files) throws IOException {
    ByteBuffer buffer = CacheLines.allocate(1 << 20);
    long bytes = 0;
    long begin = System.nanoTime();
    for (Path file : files) {
      try (FileChannel channel = FileChannel.open(file)) {
        while (channel.read(buffer.clear()) > 0) {
          bytes += buffer.position();
        }
      }
    }
    return 1e3 * bytes / (System.nanoTime() - begin);
  }

  /// The end-to-end latency of another topic, without and with a reader of remote segments.
  public static Runner scan(double megabytesPerSecond) {
    return run -> {
      Filled remote = Backlog.of(run, run.scale().bulkBytes()).offload();
      var tail =
          run.own(BatchClients.connect(run.topic(BatchLoad.PARTITIONS), Payload.SMALL, 1, 1));
      Limit limit = Limit.seconds(run.scale().seconds());
      tail.produceAt(TAIL_RATE, limit); // The local segments are deleted meanwhile.
      Meter meter = run.meter();
      double calmMs = tail.produceAt(TAIL_RATE, limit).delivered().millis(99);
      Neighbour scan = Neighbours.readers(run, remote, megabytesPerSecond);
      Outcome beside = tail.produceAt(TAIL_RATE, limit).delivered();
      return scan.addTo(Figures.of(Metric.P99_MS).measure(meter.stop(), beside))
          .with(Metric.CALM_P99_MS, calmMs)
          .noting(tail.written().readBack());
    };
  }

  /// From the reassignment until a new replica of a mostly remote partition is in sync.
  public static Measurement newReplica(Trial run) throws IOException {
    Topic topic = Backlog.of(run, run.scale().restartBytes()).offload().topic();
    var move =
        Map.of(topic.all().getFirst(), Optional.of(new NewPartitionReassignment(List.of(1, 2))));
    Meter meter = run.meter();
    run.admin().get("the reassignment", it -> it.alterPartitionReassignments(move).all());
    topic.awaitEach(it -> it.isr().size() == 2);
    return Figures.of(Metric.SECONDS)
        .measure(meter.stop())
        .noting("the partition holds %,d bytes".formatted(run.scale().restartBytes()));
  }
}
