package io.millrace.network.quota;

import io.millrace.runtime.budget.Charge;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.metrics.MeasurableStat;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Quota;
import org.apache.kafka.common.metrics.stats.Avg;
import org.apache.kafka.common.metrics.stats.Rate;
import org.apache.kafka.common.metrics.stats.TokenBucket;
import org.apache.kafka.server.quota.ClientQuotaType;

/// What has been used of one quota on this node, by all that share it, measured as Kafka measures.
/// A monitor: their connections belong to several loops.
public final class Usage {

  /// Over what time rates are measured.
  ///
  /// @param count `quota.window.num`, or `controller.quota.window.num`
  /// @param seconds `quota.window.size.seconds`, or `controller.quota.window.size.seconds`
  public record Windows(int count, int seconds) {

    long fullMs() {
      return TimeUnit.SECONDS.toMillis((long) count * seconds);
    }
  }

  private final ClientQuotaType type;
  private final Map<String, String> sharedBy;
  private final Windows windows;
  private final Charge charge;
  private final MeasurableStat used;
  private final Avg throttled = new Avg();

  /// Where the clock of [#used] begins: a whole window ago, in which nothing was used.
  private final long beginMs;

  private MetricConfig config;
  private double limit;
  private long lastMs;

  Usage(ClientQuotaType type, QuotaRules.Quota quota, Windows windows, long nowMs, Charge charge) {
    this.type = type;
    this.charge = charge;
    this.sharedBy = quota.sharedBy();
    this.windows = windows;
    this.used = type == ClientQuotaType.CONTROLLER_MUTATION ? new TokenBucket() : new Rate();
    this.limit = quota.limit();
    this.config = config(limit);
    this.lastMs = nowMs;
    this.beginMs = nowMs - windows.fullMs();
  }

  private MetricConfig config(double bound) {
    return new MetricConfig()
        .quota(Quota.upperBound(bound))
        .samples(windows.count())
        .timeWindow(windows.seconds(), TimeUnit.SECONDS);
  }

  /// What was used before goes on counting.
  synchronized void limit(double changed) {
    if (changed != limit) {
      limit = changed;
      config = config(changed);
    }
  }

  /// Counts what a request has used.
  ///
  /// @return milliseconds for which the client has to wait, 0 where it is within its quota
  public synchronized int use(double amount, long nowMs) {
    lastMs = nowMs;
    used.record(config, amount, nowMs - beginMs);
    return throttle(nowMs);
  }

  /// How long the client would have to wait for having used `amount` more. Counts nothing.
  public synchronized int waitFor(double amount, long nowMs) {
    used.record(config, amount, nowMs - beginMs);
    int waitMs = throttle(nowMs);
    used.record(config, -amount, nowMs - beginMs);
    return waitMs;
  }

  /// Whether nothing was used lately of a quota for bytes or time.
  public synchronized boolean isUnused(long nowMs) {
    return used.measure(config, nowMs - beginMs) <= 0;
  }

  private int throttle(long nowMs) {
    double measured = used.measure(config, nowMs - beginMs);
    double waitMs =
        switch (type) {
          case CONTROLLER_MUTATION -> measured < 0 ? -measured / limit * 1_000 : 0;
          case PRODUCE, FETCH -> excess(measured, nowMs);
          case REQUEST -> Math.min(excess(measured, nowMs), windows.seconds() * 1_000.0);
        };
    int rounded = (int) Math.min(Integer.MAX_VALUE, Math.round(waitMs));
    if (rounded > 0) {
      throttled.record(config, rounded, nowMs - beginMs);
    }
    return rounded;
  }

  private double excess(double measured, long nowMs) {
    return measured <= limit || !(used instanceof Rate rate)
        ? 0
        : (measured - limit) / limit * rate.windowSize(config, nowMs - beginMs);
  }

  /// The most that can be used at once by a client that has used nothing.
  public synchronized long most() {
    return (long) (limit * (windows.count() - 1) * windows.seconds());
  }

  /// Whether all that was used is forgotten by now.
  synchronized boolean isIdle(long nowMs) {
    return nowMs - lastMs > windows.fullMs();
  }

  /// Connections then look their usage up again, so that those with one quota keep sharing it.
  void expire() {
    charge.close();
  }

  boolean isExpired() {
    return charge.amount() == 0;
  }

  /// What there is to tell a monitoring system.
  ///
  /// @param sharedBy see [QuotaRules.Quota]
  /// @param used a second; of partitions what is left
  /// @param throttleMs that clients were told to wait, on average
  public record Reading(
      ClientQuotaType type, Map<String, String> sharedBy, double used, double throttleMs) {}

  synchronized Reading read(long nowMs) {
    double average = throttled.measure(config, nowMs - beginMs);
    return new Reading(
        type, sharedBy, used.measure(config, nowMs - beginMs), Double.isNaN(average) ? 0 : average);
  }
}
