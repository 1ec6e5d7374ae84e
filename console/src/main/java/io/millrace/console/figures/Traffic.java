package io.millrace.console.figures;

import io.millrace.console.report.TrafficReport;
import io.millrace.console.report.TrafficReport.Counts;
import io.millrace.console.report.TrafficReport.Sample;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The traffic of the cluster, from one round of the brokers' reports to the next. Each broker's
/// own clock times its rates, so a late answer makes no peak. A monitor.
public final class Traffic {

  private static final class Broker {
    final History history = new History();
    @Nullable TrafficReport last;
    long drawnUntilMs;
  }

  private final Map<Integer, Broker> brokers = new HashMap<>();
  private final Map<Integer, Rates> ofBrokers = new HashMap<>();
  private final Map<String, Rates> ofTopics = new HashMap<>();
  private final Map<String, History> histories = new HashMap<>();
  private long lookedMs;

  /// @param reports of the brokers that have answered
  /// @param topics all that there are
  synchronized void onReports(long nowMs, Map<Integer, TrafficReport> reports, Set<String> topics) {
    ofBrokers.clear();
    ofTopics.clear();
    reports.forEach((id, report) -> onReport(nowMs, id, report));
    ofTopics.forEach((topic, rates) ->
        histories
            .computeIfAbsent(topic, _ -> new History())
            .add(lookedMs, nowMs, rates.in(), rates.out()));
    histories.keySet().retainAll(topics);
    lookedMs = nowMs;
  }

  private void onReport(long nowMs, int id, TrafficReport report) {
    Broker broker = brokers.computeIfAbsent(id, _ -> new Broker());
    TrafficReport before = broker.last;
    broker.last = report;
    long uptimeMs = report.samples().getLast().uptimeMs();
    Sample from = report.samples().getFirst();
    if (before != null && before.startedMs() == report.startedMs()) {
      from = before.samples().getLast();
      addTopics(before, report, Math.max(1, uptimeMs - from.uptimeMs()));
    }
    long startMs = nowMs - uptimeMs;
    for (Sample to : report.samples()) {
      if (to.uptimeMs() > from.uptimeMs()) {
        Rates rates = Rates.between(from.counts(), to.counts(), to.uptimeMs() - from.uptimeMs());
        broker.history.add(
            Math.max(broker.drawnUntilMs, startMs + from.uptimeMs()),
            startMs + to.uptimeMs(),
            rates.in(),
            rates.out());
        ofBrokers.put(id, rates);
        from = to;
      }
    }
    broker.drawnUntilMs = nowMs;
  }

  /// A topic that comes back to a broker brings its old counts. So it counts from its second
  /// report.
  private void addTopics(TrafficReport before, TrafficReport now, long ms) {
    now.topics()
        .forEach((topic, counts) -> {
          Counts earlier = before.topics().get(topic);
          if (earlier != null) {
            ofTopics.merge(topic, Rates.between(earlier, counts, ms), Rates::plus);
          }
        });
  }

  /// Null before the second report of it.
  public synchronized @Nullable Rates ofTopic(String topic) {
    return ofTopics.get(topic);
  }

  /// Null for a broker that has not answered.
  public synchronized @Nullable Rates ofBroker(int id) {
    return ofBrokers.get(id);
  }

  /// Of a topic, since somebody has looked first.
  public synchronized Flow flow(String topic) {
    History history = histories.get(topic);
    return history == null ? unknown() : history.flow(lookedMs, "bytes");
  }

  /// Of all brokers together.
  public synchronized Flow flow() {
    return brokers.values().stream()
        .map(broker -> broker.history.flow(lookedMs, "bytes"))
        .reduce(Flow::plus)
        .orElseGet(Traffic::unknown);
  }

  /// An hour of which nothing is told.
  public static Flow unknown() {
    return new History().flow(System.currentTimeMillis(), "bytes");
  }
}
