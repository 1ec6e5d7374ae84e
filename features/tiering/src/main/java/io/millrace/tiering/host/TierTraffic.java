package io.millrace.tiering.host;

import io.millrace.tiering.store.Completion;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;

/// What a broker has asked of its store, by topic. A monitor.
public final class TierTraffic {

  /// What is asked.
  public enum Call {
    COPY,
    FETCH,
    DELETE,
    BUILD_STATE
  }

  /// Since the broker's start.
  public record Totals(long requests, long errors, long bytes) {

    public Totals plus(Totals more) {
      return new Totals(requests + more.requests, errors + more.errors, bytes + more.bytes);
    }
  }

  private final Map<Call, Map<String, Totals>> calls = new EnumMap<>(Call.class);

  /// Counts the outcome of a call, and hands it on.
  public <T> Completion<T> counted(Call call, String topic, long bytes, Completion<T> then) {
    return Completion.of(
        result -> {
          add(call, topic, new Totals(1, 0, bytes));
          then.onDone(result);
        },
        failure -> {
          add(call, topic, new Totals(1, 1, 0));
          then.onFailed(failure);
        });
  }

  private synchronized void add(Call call, String topic, Totals more) {
    calls.computeIfAbsent(call, _ -> new TreeMap<>()).merge(topic, more, Totals::plus);
  }

  /// By topic.
  public synchronized Map<String, Totals> of(Call call) {
    return new TreeMap<>(calls.getOrDefault(call, Map.of()));
  }
}
