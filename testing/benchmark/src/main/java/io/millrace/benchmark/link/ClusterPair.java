package io.millrace.benchmark.link;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.client.Futures;
import io.millrace.admin.link.LinkClient;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.DelayedLinks;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.proc.ClusterMeter;
import io.millrace.benchmark.row.Filled;
import io.millrace.benchmark.row.ReadBack;
import io.millrace.benchmark.row.Topic;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// A source and a mirror cluster, which exist for one run.
final class ClusterPair implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(5);

  final BrokerUnderTest source;
  final BrokerUnderTest mirror;
  final Admin admin;
  final LinkClient links;

  /// Directs loads to the source.
  final Trial trial;

  private final @Nullable DelayedLinks delay;

  /// Starts neither node.
  ClusterPair(Trial parent, Duration roundTrip) throws IOException {
    BrokerCluster cluster = parent.broker().cluster("source-" + parent.number(), 1);
    delay = roundTrip.isZero() ? null : new DelayedLinks(cluster, roundTrip);
    source = cluster.node(1);
    String remote =
        "link.remote.source.bootstrap.servers="
            + (delay == null ? cluster.bootstrap() : delay.bootstrap())
            + "\n";
    mirror = parent.broker().cluster("mirror-" + parent.number(), 1, remote).node(1);
    trial = parent.on(source);
    admin = Admin.create(Map.of("bootstrap.servers", bootstrap(mirror)));
    links = new LinkClient(new ManagementClient(admin, (int) TIMEOUT.toMillis()));
  }

  static String bootstrap(BrokerUnderTest node) {
    return "127.0.0.1:" + node.address().getPort();
  }

  /// Creates a link with the topic's name, and waits until it has caught up.
  void link(Topic topic) {
    links.apply(LinkOperations.CREATE, LinkSpec.of(topic.name(), "source", List.of(topic.name())));
    links.await(
        topic.name(),
        TIMEOUT,
        it -> !it.topics().isEmpty() && it.rpoMs() != null && Objects.equals(it.lag(), 0L));
  }

  /// Fills a topic while its link is paused.
  Filled backlog(String name, int partitions, long bytes) throws IOException {
    Topic topic = Topic.create(trial, name, partitions);
    link(topic);
    links.apply(LinkOperations.PAUSE, new LinkName(topic.name()));
    links.await(topic.name(), TIMEOUT, it -> it.state() == LinkState.PAUSED);
    return Filled.with(trial, topic, bytes);
  }

  /// Resumes the link of a [#backlog], and waits until the mirror has all of it.
  void copy(Filled backlog) {
    links.apply(LinkOperations.RESUME, new LinkName(backlog.topic().name()));
    awaitRecords(backlog.topic(), backlog.acknowledged().records());
  }

  /// Waits until the mirror's end offsets add up to `records`.
  void awaitRecords(Topic topic, long records) {
    var latest =
        IntStream.range(0, topic.partitions())
            .boxed()
            .collect(
                Collectors.toMap(
                    it -> new TopicPartition(topic.name(), it), _ -> OffsetSpec.latest()));
    long startNs = System.nanoTime();
    while (Futures.get(admin.listOffsets(latest).all()).values().stream()
            .mapToLong(it -> it.offset())
            .sum()
        < records) {
      if (System.nanoTime() - startNs > TIMEOUT.toNanos()) {
        throw new LoadException(topic.name() + " was not copied in time");
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
    }
  }

  Topic mirrored(Topic topic) {
    return new Topic(mirror.address(), topic.name(), topic.id(), topic.partitions());
  }

  /// Compares the mirror with what the source has acknowledged.
  String verify(Filled filled) {
    return ReadBack.check(mirrored(filled.topic()), filled.acknowledged());
  }

  /// Measures the nodes that are running, and any further processes.
  ClusterMeter meter(Long... others) {
    return ClusterMeter.withoutAllocation(
        Stream.concat(
                Stream.of(source, mirror)
                    .filter(BrokerUnderTest::isRunning)
                    .map(BrokerUnderTest::pid),
                Stream.of(others))
            .toList());
  }

  @Override
  public void close() throws IOException {
    admin.close(Duration.ZERO);
    try (var _ = delay) {
      for (BrokerUnderTest node : List.of(mirror, source)) {
        node.kill();
        node.close();
        Utils.delete(node.logDirectory().toFile());
      }
    }
  }
}
