package io.millrace.management;

import io.millrace.admin.report.BrokerReports;
import io.millrace.admin.report.TopicReport;
import io.millrace.admin.report.TrafficReport;
import io.millrace.admin.report.TrafficReport.Counts;
import io.millrace.admin.report.TrafficReport.Requests;
import io.millrace.admin.report.TrafficReport.Sample;
import io.millrace.admin.topic.LogRange;
import io.millrace.management.metrics.ClientRequests;
import io.millrace.network.request.connection.RequestPath;
import io.millrace.replication.Partitions;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.traffic.TrafficBook;
import io.millrace.replication.traffic.TrafficTotals;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.PeriodicTask;
import io.millrace.spi.management.OperationContext;
import io.millrace.spi.management.OperationRegistry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Serves `traffic`. Samples the totals once a minute, so that the first request during an incident
/// shows how it began.
public final class TrafficReports {

  private static final int MAX_SAMPLES = 61;
  private static final long LOOPS_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Partitions partitions;
  private final RequestPath path;
  private final Clock clock;
  private final EventLoop loop;
  private final long startedMs;
  private final long startedNanos;
  private final Deque<Sample> history = new ArrayDeque<>();
  private final PeriodicTask sampling = new PeriodicTask(60_000, this::sampleEveryMinute);

  public TrafficReports(Partitions partitions, RequestPath path, Clock clock, EventLoop loop) {
    this.partitions = partitions;
    this.path = path;
    this.clock = clock;
    this.loop = loop;
    this.startedMs = clock.wallMs();
    this.startedNanos = clock.nanos();
  }

  public void register(OperationRegistry registry) {
    registry.perBroker(BrokerReports.TRAFFIC, _ -> report(), TrafficReports::visible);
    sampling.start(loop, 0);
  }

  public void close() {
    sampling.stop();
  }

  private void sampleEveryMinute() {
    history.addLast(sample(partitions.traffic().read((_, _) -> {})));
    if (history.size() > MAX_SAMPLES) {
      history.removeFirst();
    }
  }

  /// Does not wait long for a loop that a slow disk holds up.
  private CompletableFuture<TrafficReport> report() {
    var requests = new CompletableFuture<@Nullable Requests>();
    CompletableFuture<TrafficReport> report = requests.thenApply(this::report);
    loop.schedule(LOOPS_TIMEOUT_NANOS, () -> requests.complete(null));
    ClientRequests.gather(path, counted -> loop.execute(() -> requests.complete(counted)));
    return report;
  }

  private TrafficReport report(@Nullable Requests requests) {
    TrafficBook.Reading reading = partitions.traffic().read();
    List<TopicReport> topics = new ArrayList<>();
    reading.byTopic().forEach((name, totals) -> topics.add(topic(name, totals)));
    List<Sample> samples = new ArrayList<>(history);
    samples.add(sample(reading.all()));
    return new TrafficReport(startedMs, samples, topics, requests);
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
        report.topics().stream().filter(it -> context.seesTopic(it.name())).toList(),
        report.requests());
  }
}
