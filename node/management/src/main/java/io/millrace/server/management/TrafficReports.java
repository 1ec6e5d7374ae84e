package io.millrace.server.management;

import io.millrace.admin.report.BrokerReports;
import io.millrace.admin.report.TopicReport;
import io.millrace.admin.report.TrafficReport;
import io.millrace.admin.report.TrafficReport.Counts;
import io.millrace.admin.report.TrafficReport.Sample;
import io.millrace.admin.topic.LogRange;
import io.millrace.network.management.OperationContext;
import io.millrace.network.management.OperationRegistry;
import io.millrace.replication.Partitions;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.traffic.TrafficBook;
import io.millrace.replication.traffic.TrafficTotals;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Serves `traffic`. Samples the totals once a minute, so that the first request during an incident
/// shows how it began.
public final class TrafficReports {

  private static final int MAX_SAMPLES = 61;

  private final Partitions partitions;
  private final Clock clock;
  private final EventLoop loop;
  private final long startedMs;
  private final long startedNanos;
  private final Deque<Sample> history = new ArrayDeque<>();
  private volatile boolean closed;

  public TrafficReports(Partitions partitions, Clock clock, EventLoop loop) {
    this.partitions = partitions;
    this.clock = clock;
    this.loop = loop;
    this.startedMs = clock.wallMs();
    this.startedNanos = clock.nanos();
  }

  public void register(OperationRegistry registry) {
    registry.perBroker(
        BrokerReports.TRAFFIC,
        _ -> CompletableFuture.completedFuture(report()),
        TrafficReports::visible);
    loop.execute(this::sampleEveryMinute);
  }

  public void close() {
    closed = true;
  }

  private void sampleEveryMinute() {
    history.addLast(sample(partitions.traffic().read((_, _) -> {})));
    if (history.size() > MAX_SAMPLES) {
      history.removeFirst();
    }
    if (!closed) {
      loop.schedule(TimeUnit.MINUTES.toNanos(1), this::sampleEveryMinute);
    }
  }

  private TrafficReport report() {
    TrafficBook.Reading reading = partitions.traffic().read();
    List<TopicReport> topics = new ArrayList<>();
    reading.byTopic().forEach((name, totals) -> topics.add(topic(name, totals)));
    List<Sample> samples = new ArrayList<>(history);
    samples.add(sample(reading.all()));
    return new TrafficReport(startedMs, samples, topics);
  }

  private TopicReport topic(String name, TrafficTotals totals) {
    HostedTopic topic = partitions.table().topic(name);
    int led = 0;
    long bytes = 0;
    long records = 0;
    for (int i = 0; topic != null && i < topic.bound(); i++) {
      Partition partition = topic.partition(i);
      long size = partition == null ? -1 : partition.ledBytes();
      if (partition != null && size >= 0) {

        records += new LogRange(partition.logStartOffset(), partition.highWatermark()).records();
        led++;
        bytes += size;
      }
    }
    return new TopicReport(name, counts(totals), led, bytes, records);
  }

  private Sample sample(TrafficTotals totals) {
    return new Sample(TimeUnit.NANOSECONDS.toMillis(clock.nanos() - startedNanos), counts(totals));
  }

  private static Counts counts(TrafficTotals totals) {
    return new Counts(totals.recordsIn(), totals.bytesIn(), totals.bytesOut());
  }

  private static TrafficReport visible(OperationContext context, TrafficReport report) {
    return new TrafficReport(
        report.startedMs(),
        report.samples(),
        report.topics().stream().filter(it -> context.seesTopic(it.name())).toList());
  }
}
