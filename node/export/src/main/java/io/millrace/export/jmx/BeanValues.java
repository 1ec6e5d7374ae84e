package io.millrace.export.jmx;

import static io.millrace.export.jmx.BeanSet.key;

import com.yammer.metrics.core.Gauge;
import com.yammer.metrics.core.Histogram;
import com.yammer.metrics.core.Metered;
import com.yammer.metrics.core.Metric;
import com.yammer.metrics.core.MetricName;
import io.millrace.management.metrics.MetricDetails;
import io.millrace.network.request.traffic.ApiTraffic;
import io.millrace.replication.state.PartitionStatus;
import io.millrace.runtime.metrics.Labels;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.Names;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.jspecify.annotations.Nullable;

/// Translates one collection of a node's metrics into MBeans. One thread.
final class BeanValues extends MetricSink implements MetricDetails {
  private static final BeanTable TABLE = new BeanTable();

  private final BeanSet beans;
  private final long wallMs;
  private final int maxTopicBeans;
  private BeanTable.@Nullable Rule rule;
  private long increaseOfTotal;
  private int topicBeans;
  private boolean incomplete;

  /// @param maxTopicBeans the limit on MBeans of single topics and partitions
  BeanValues(BeanSet beans, long wallMs, int maxTopicBeans) {
    super(Names.STRIMZI);
    this.beans = beans;
    this.wallMs = wallMs;
    this.maxTopicBeans = maxTopicBeans;
    RequestBeans.addUnused(beans);
  }

  BeanSet beans() {
    return beans;
  }

  long wallMs() {
    return wallMs;
  }

  /// Whether the limit has excluded MBeans.
  boolean isIncomplete() {
    return incomplete;
  }

  @Override
  protected void onFamily(String name, MetricSink.Kind kind, String help) {
    rule = TABLE.of(name);
  }

  @Override
  protected void onSample(String name, Labels labels, double value) {
    if (rule != null) {
      rule.apply(this, labels, value);
    }
  }

  /// Adds the meter of a total, or that of a topic, which follows the total in its family. As in
  /// Kafka, a topic has a meter from its first event on.
  void meter(String name, String keys, String eventType, long reading) {
    if (keys.isEmpty()) {
      increaseOfTotal = beans.meter(name, eventType, reading, 0);
    } else if (reading > 0 && admits(1)) {
      // A topic that returns to this broker brings its old count, which must not appear as a burst.
      beans.meter(name + keys, eventType, reading, Math.max(0, reading - increaseOfTotal));
    }
  }

  private boolean admits(int count) {
    incomplete |= topicBeans + count > maxTopicBeans;
    topicBeans += incomplete ? 0 : count;
    return !incomplete;
  }

  /// As in Kafka, followers report 0 for the state of the ISR.
  @Override
  public void onReplica(PartitionStatus replica) {
    boolean follows = !replica.leads() && replica.leader() >= 0;
    if (replica.offline() || !admits(follows ? 12 : 11)) {
      return;
    }
    String keys =
        key("topic", replica.partition().topic()) + ",partition=" + replica.partition().partition();
    String partition = "kafka.cluster:type=Partition,name=";
    beans.gauge(partition + "ReplicasCount" + keys, replica.leads() ? replica.replicas() : 0);
    beans.gauge(partition + "InSyncReplicasCount" + keys, replica.leads() ? replica.inSync() : 0);
    beans.gauge(partition + "UnderReplicated" + keys, replica.isUnderReplicated() ? 1 : 0);
    beans.gauge(partition + "UnderMinIsr" + keys, replica.isUnderMinIsr() ? 1 : 0);
    beans.gauge(partition + "AtMinIsr" + keys, replica.isAtMinIsr() ? 1 : 0);
    beans.gauge(partition + "LastStableOffsetLag" + keys, replica.lastStableOffsetLag());
    String log = "kafka.log:type=Log,name=";
    beans.gauge(log + "LogStartOffset" + keys, replica.logStartOffset());
    beans.gauge(log + "LogEndOffset" + keys, replica.logEndOffset());
    beans.gauge(log + "Size" + keys, replica.bytes());
    beans.gauge(log + "NumLogSegments" + keys, replica.segments());
    long limit = replica.retentionBytes();
    beans.gauge(
        log + "RetentionSizeInPercent" + keys,
        limit > 0 ? (int) (100.0 * replica.bytes() / limit) : 0);
    if (follows) {
      String fetcher = ",clientId=ReplicaFetcherThread-0-" + replica.leader();
      beans.gauge(
          "kafka.server:type=FetcherLagMetrics,name=ConsumerLag" + fetcher + keys, replica.lag());
    }
  }

  @Override
  public void onRequests(String request, ApiTraffic current, @Nullable ApiTraffic earlier) {
    RequestBeans.add(beans, request, current, earlier);
  }

  @Override
  public void onYammerMetric(MetricName name, Metric metric) {
    String bean = name.getMBeanName();
    switch (metric) {
      case Gauge<?> gauge -> beans.gauge(bean, gauge.value());
      case Metered meter -> beans.meter(bean, meter.eventType(), meter.count());
      case Histogram histogram -> beans.put(bean, Bean.Kind.HISTOGRAM, Histograms.of(histogram));
      default -> {
        // Kafka's controller uses no other kind.
      }
    }
  }

  @Override
  public void onKafkaMetric(KafkaMetric metric) {
    var name = metric.metricName();
    if (name.group().equals("kafka-metrics-count")) {
      return; // Each registry has one, and none counts the node's metrics.
    }
    StringBuilder bean = new StringBuilder("kafka.server:type=").append(name.group());
    name.tags().forEach((tag, value) -> bean.append(key(tag, value)));
    Object value = metric.metricValue();
    beans.attribute(bean.toString(), name.name(), value);
    if (name.name().equals("offset-count")) {
      beans.gauge("kafka.coordinator.group:type=GroupMetadataManager,name=NumOffsets", value);
    }
  }
}
