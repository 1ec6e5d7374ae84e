package io.millrace.tiering.feature;

import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.tiering.TierStatus;
import io.millrace.tiering.Tiering;
import io.millrace.tiering.host.TierTraffic;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Tiered storage, by Kafka's names (KIP-963): the sum of the broker, then each topic.
public final class TierMetrics implements MetricSource {

  private static final String PREFIX = "kafka_server_brokertopicmetrics_";

  private final Tiering tiering;
  private volatile List<TierStatus> led = List.of();

  private TierMetrics(Tiering tiering) {
    this.tiering = tiering;
  }

  /// @param tiering null where the broker has no store: then only alerts find their metric
  public static MetricSource of(@Nullable Tiering tiering) {
    return tiering == null ? out -> failing(out, List.of()) : new TierMetrics(tiering);
  }

  @Override
  public void refresh(Runnable then) {
    tiering.status(now -> {
      led = now;
      then.run();
    });
  }

  @Override
  public void write(MetricSink out) {
    calls(out, TierTraffic.Call.COPY, "remotecopy", "Uploads of segments");
    calls(out, TierTraffic.Call.FETCH, "remotefetch", "Downloads from remote storage");
    calls(out, TierTraffic.Call.DELETE, "remotedelete", "Deletions of remote segments");
    calls(
        out,
        TierTraffic.Call.BUILD_STATE,
        "buildremotelogauxstate",
        "Rebuilds of replica state from remote storage");
    meter(
        out,
        TierTraffic.Call.COPY,
        "remotecopybytes",
        "Bytes of segments that were uploaded.",
        TierTraffic.Totals::bytes);
    meter(
        out,
        TierTraffic.Call.FETCH,
        "remotefetchbytes",
        "Bytes of segments that were downloaded.",
        TierTraffic.Totals::bytes);
    gauge(
        out,
        PREFIX + "remotelogsizebytes",
        "Remote bytes of the partitions that this broker leads.",
        TierStatus::remoteBytes);
    gauge(
        out,
        PREFIX + "remotelogmetadatacount",
        "Remote segments of the partitions that this broker leads.",
        TierStatus::remoteSegments);
    gauge(
        out,
        PREFIX + "remotecopylagbytes",
        "Bytes of sealed segments without a remote copy.",
        TierStatus::copyLagBytes);
    gauge(
        out,
        PREFIX + "remotecopylagsegments",
        "Sealed segments without a remote copy.",
        TierStatus::copyLagSegments);
    gauge(
        out,
        PREFIX + "remotedeletelagbytes",
        "Bytes of remote segments pending deletion.",
        TierStatus::deleteLagBytes);
    gauge(
        out,
        PREFIX + "remotedeletelagsegments",
        "Remote segments pending deletion.",
        TierStatus::deleteLagSegments);
    failing(out, led);
    out.single(
        "millrace_tier_upload_backlog_age_seconds",
        MetricSink.Kind.GAUGE,
        "Age of the oldest sealed segment without a remote copy.",
        led.stream().mapToLong(TierStatus::copyLagMs).max().orElse(0) / 1_000);
    out.single(
        "millrace_tier_cache_bytes",
        MetricSink.Kind.GAUGE,
        "Current size of the read cache.",
        tiering.cacheBytes());
  }

  private static void failing(MetricSink out, List<TierStatus> led) {
    out.single(
        "millrace_tier_failing_partitions",
        MetricSink.Kind.GAUGE,
        "Leader partitions whose last upload or deletion failed.",
        led.stream().filter(TierStatus::failing).count());
  }

  private void calls(MetricSink out, TierTraffic.Call call, String name, String what) {
    meter(out, call, name + "requests", what + ".", TierTraffic.Totals::requests);
    meter(out, call, name + "errors", what + " that failed.", TierTraffic.Totals::errors);
  }

  private void meter(
      MetricSink out,
      TierTraffic.Call call,
      String name,
      String help,
      ToLongFunction<TierTraffic.Totals> of) {
    Map<String, Long> byTopic = new TreeMap<>();
    tiering
        .traffic()
        .of(call)
        .forEach((topic, totals) -> byTopic.put(topic, of.applyAsLong(totals)));
    samples(out.meter(PREFIX + name, help), byTopic);
  }

  private void gauge(MetricSink out, String name, String help, ToLongFunction<TierStatus> of) {
    Map<String, Long> byTopic = new TreeMap<>();
    led.forEach(
        status -> byTopic.merge(status.partition().topic(), of.applyAsLong(status), Long::sum));
    samples(out.family(name, MetricSink.Kind.GAUGE, help), byTopic);
  }

  private static void samples(MetricSink out, Map<String, Long> byTopic) {
    out.sample(byTopic.values().stream().mapToLong(Long::longValue).sum());
    byTopic.forEach((topic, value) -> out.sample(value, "topic", topic));
  }
}
