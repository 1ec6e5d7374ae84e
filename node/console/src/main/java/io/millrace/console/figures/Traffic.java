package io.millrace.console.figures;

import io.millrace.admin.report.TopicReport;
import io.millrace.admin.report.TrafficReport;
import io.millrace.admin.report.TrafficReport.Counts;
import io.millrace.admin.report.TrafficReport.Requests;
import io.millrace.admin.report.TrafficReport.Sample;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Traffic and sizes of topics, from one round of the brokers' reports to the next. Each broker's
/// own clock times its rates, so a late answer makes no peak. A monitor.
public final class Traffic {

  private static final class Broker {
    final History history = new History();
    final Map<String, LastCounts> topics = new HashMap<>();
    RequestWindow requests = new RequestWindow();
    long startedMs;
    @Nullable Sample last;
    long drawnUntilMs;
  }

  /// Changed in place, as [TopicFigures] is.
  private static final class LastCounts {
    long uptimeMs = -1;
    long records;
    long in;
    long out;

    Counts get() {
      return new Counts(records, in, out);
    }

    void set(long atUptimeMs, Counts counts) {
      uptimeMs = atUptimeMs;
      records = counts.records();
      in = counts.in();
      out = counts.out();
    }
  }

  private final Map<Integer, Broker> brokers = new HashMap<>();
  private final Map<Integer, Rates> ofBrokers = new HashMap<>();
  private final Map<String, TopicFigures> topics = new HashMap<>();
  private Set<Integer> reporters = Set.of();
  private long lookedMs;
  private ClientLoad load = ClientLoad.of(List.of(), List.of());

  /// @param reports of the brokers that have answered
  /// @param names of all topics that there are
  synchronized void onReports(long nowMs, Map<Integer, TrafficReport> reports, Set<String> names) {
    reporters = Set.copyOf(reports.keySet());
    ofBrokers.clear();
    topics.values().forEach(TopicFigures::beginLook);
    reports.forEach((id, report) -> onReport(nowMs, id, report));
    topics.keySet().retainAll(names);
    topics.values().forEach(topic -> topic.endLook(lookedMs, nowMs));
    lookedMs = nowMs;
    // Totals without one broker's requests would hide its errors.
    boolean complete = reports.values().stream().allMatch(it -> it.requests() != null);
    load =
        ClientLoad.of(
            ofBrokers.values(),
            brokers.entrySet().stream()
                .filter(it -> complete && reports.containsKey(it.getKey()))
                .map(it -> it.getValue().requests)
                .toList());
  }

  private void onReport(long nowMs, int id, TrafficReport report) {
    Broker broker = brokers.computeIfAbsent(id, _ -> new Broker());
    Sample from = broker.last;
    if (from == null || broker.startedMs != report.startedMs()) {
      from = report.samples().getFirst();
      broker.startedMs = report.startedMs();
      broker.topics.clear();
      broker.requests = new RequestWindow();
    }
    broker.last = report.samples().getLast();
    long uptimeMs = broker.last.uptimeMs();
    if (report.requests() instanceof Requests totals) {
      broker.requests.add(uptimeMs, totals);
    }
    addTopics(broker, report.topics(), uptimeMs);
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

  /// A topic that comes back to a broker brings its old counts. So it has rates from its second
  /// report on.
  private void addTopics(Broker broker, Iterable<TopicReport> told, long uptimeMs) {
    for (TopicReport topic : told) {
      TopicFigures figures = topics.computeIfAbsent(topic.name(), _ -> new TopicFigures());
      figures.addSize(topic.led(), topic.ledBytes(), topic.ledRecords());
      LastCounts last = broker.topics.computeIfAbsent(topic.name(), _ -> new LastCounts());
      if (last.uptimeMs >= 0) {
        figures.addRates(
            Rates.between(last.get(), topic.counts(), Math.max(1, uptimeMs - last.uptimeMs)));
      }
      last.set(uptimeMs, topic.counts());
    }
    broker.topics.values().removeIf(last -> last.uptimeMs != uptimeMs);
  }

  /// Unknown unless the leaders of all `partitions` have reported.
  public synchronized TopicTraffic ofTopic(String topic, int partitions) {
    TopicFigures figures = topics.get(topic);
    return figures == null || !figures.covers(partitions)
        ? TopicTraffic.UNKNOWN
        : figures.traffic();
  }

  /// The number of stored records; null unless the leaders of all `partitions` have reported.
  public synchronized @Nullable Long recordCount(String topic, int partitions) {
    TopicFigures figures = topics.get(topic);
    return figures == null ? null : figures.recordCount(partitions);
  }

  synchronized boolean hasReported(int broker) {
    return reporters.contains(broker);
  }

  /// Null for a broker that has not answered.
  public synchronized @Nullable Rates ofBroker(int id) {
    return ofBrokers.get(id);
  }

  /// Of a topic, since somebody has looked first.
  public synchronized Flow flow(String topic) {
    TopicFigures figures = topics.get(topic);
    return figures == null ? unknown() : figures.flow();
  }

  /// Of the brokers that have responded.
  public synchronized ClientLoad load() {
    return load;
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
