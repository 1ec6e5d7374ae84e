package io.millrace.benchmark.link;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.link.LinkClient;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.DelayedLinks;
import io.millrace.benchmark.load.Filled;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.load.Waits;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.Nodes;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;

/// A source and a mirror cluster, which exist for one run.
final class ClusterPair {
  static final Duration TIMEOUT = Duration.ofMinutes(5);

  final Trial source;
  final Trial mirror;
  final LinkClient links;

  ClusterPair(Trial run, Duration roundTrip) throws IOException {
    BrokerCluster cluster = Nodes.ONE.form(run);
    String remote =
        roundTrip.isZero()
            ? cluster.bootstrap()
            : run.own(new DelayedLinks(cluster, roundTrip)).bootstrap();
    source = run.nested().start(_ -> cluster);
    mirror =
        run.nested().start(Nodes.of(1, "link.remote.source.bootstrap.servers=" + remote + "\n"));
    Admin admin = run.own(Admin.create(mirror.client().settings()));
    links = new LinkClient(new ManagementClient(admin, (int) TIMEOUT.toMillis()));
  }

  /// Creates a link with the topic's name, and waits until it has caught up.
  void link(Topic topic) {
    links.apply(LinkOperations.CREATE, LinkSpec.of(topic.name(), "source", List.of(topic.name())));
    links.await(
        topic.name(),
        TIMEOUT,
        it -> !it.topics().isEmpty() && it.rpoMs() != null && Objects.equals(it.lag(), 0L));
  }

  /// Fills a topic while its link is paused, and measures the copy.
  Measurement copy(int partitions, long bytes) throws IOException {
    Topic topic = source.topic(partitions);
    link(topic);
    links.apply(LinkOperations.PAUSE, new LinkName(topic.name()));
    links.await(topic.name(), TIMEOUT, it -> it.state() == LinkState.PAUSED);
    Filled backlog = Filled.with(topic, bytes);
    Meter meter = meter();
    links.apply(LinkOperations.RESUME, new LinkName(topic.name()));
    awaitRecords(topic, backlog.records());
    return Figures.of().perByte().measure(meter.stop(), 0, bytes).noting(verify(backlog));
  }

  /// Waits until the mirror's end offsets add up to `records`.
  void awaitRecords(Topic topic, long records) {
    Topic mirrored = mirror.admin().topic(topic.name());
    Waits.until(
        "the copy of " + topic.name(),
        Duration.ofMillis(50),
        () -> LongStream.of(mirrored.endOffsets()).sum() >= records);
  }

  String verify(Filled filled) throws IOException {
    return filled.at(mirror.admin()).readBack();
  }

  /// Measures the nodes that are running, and any further processes.
  Meter meter(Long... others) {
    return new Meter(
        () ->
            Stream.of(source.pids(), mirror.pids(), List.of(others)).flatMap(List::stream).toList(),
        false);
  }
}
