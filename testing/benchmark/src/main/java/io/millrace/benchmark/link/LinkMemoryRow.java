package io.millrace.benchmark.link;

import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkSpec;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.proc.ClusterMeter;
import io.millrace.benchmark.proc.ProcessSnapshot;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Filled;
import io.millrace.benchmark.row.Topic;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.utils.Utils;

/// The memory of a mirror, beside that of its source before the link existed.
public final class LinkMemoryRow extends LinkRow {
  private static final int TOPICS = 10;

  public LinkMemoryRow() {
    super(Duration.ZERO);
  }

  @Override
  Measurement run(ClusterPair pair) throws IOException {
    List<Filled> topics = new ArrayList<>();
    for (int i = 0; i < TOPICS; i++) {
      topics.add(
          Filled.withOneEach(
              pair.trial,
              Topic.create(
                  pair.trial,
                  pair.trial.row() + i,
                  pair.trial.scale().clusterPartitions() / TOPICS)));
    }
    double ordinary = settledMegabytes(pair, pair.source);
    pair.links.apply(LinkOperations.CREATE, LinkSpec.of(pair.trial.row(), "source", List.of()));
    pair.links.await(
        pair.trial.row(),
        ClusterPair.TIMEOUT,
        it -> it.topics().size() == TOPICS && Objects.equals(it.lag(), 0L));
    ClusterMeter meter = pair.meter();
    double mirrored = settledMegabytes(pair, pair.mirror);
    Usage usage = meter.stop();
    topics.forEach(pair::verify);
    return new Measurement(
        Map.of(Metric.RSS_MB, mirrored, Metric.ORDINARY_RSS_MB, ordinary),
        usage.foreign(),
        "every partition read back");
  }

  private static double settledMegabytes(ClusterPair pair, BrokerUnderTest node) {
    Utils.sleep((long) (pair.trial.scale().calmSeconds() * 1_000));
    return Trial.megabytesOfKb(ProcessSnapshot.of(node.pid()).rssKb());
  }
}
