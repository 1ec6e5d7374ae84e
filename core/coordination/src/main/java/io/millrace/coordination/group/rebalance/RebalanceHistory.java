package io.millrace.coordination.group.rebalance;

import io.millrace.runtime.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The recent rebalances of this broker's groups, in bounded memory. Thread-safe.
public final class RebalanceHistory {
  private static final Logger LOG = LoggerFactory.getLogger(RebalanceHistory.class);

  static final int MAX_GROUPS = 500;
  static final int MAX_EVENTS = 8;
  private static final int MAX_GROUP_ID_LENGTH = 1_000;
  private static final int MAX_TEXT_LENGTH = 300;
  private static final int MAX_LINES_PER_MINUTE = 100;
  private static final long MINUTE_MS = 60_000;

  /// The start of a rebalance, or the failure of a member during one.
  ///
  /// @param durationMs until the group was stable or empty; null before that
  public record Event(long timeMs, String member, String reason, @Nullable Long durationMs) {}

  /// @param seriesStartMs since then the group has not been stable for a minute
  /// @param seriesLength the events since then
  /// @param events the oldest first
  public record Recent(String group, long seriesStartMs, int seriesLength, List<Event> events) {}

  private static final class Entry {
    final List<Event> events = new ArrayList<>();
    long seriesStartMs;
    int seriesLength;
    long endedMs;
    long loggedMs;
    boolean logEnd;
    boolean open;
  }

  private final Clock clock;
  private final SequencedMap<String, Entry> groups = new LinkedHashMap<>();
  private long logMinute;
  private int logLines;
  private Consumer<String> onEnd = _ -> {};

  public RebalanceHistory(Clock clock) {
    this.clock = clock;
  }

  /// @param listener gets each group that has become stable or empty. It must not block
  public synchronized void onEnd(Consumer<String> listener) {
    onEnd = listener;
  }

  synchronized boolean isOpen(String group) {
    return groups.get(group) instanceof Entry entry && entry.open;
  }

  synchronized void begin(String group, String member, String reason) {
    if (group.length() > MAX_GROUP_ID_LENGTH) {
      return;
    }
    long nowMs = clock.wallMs();
    Entry entry = Objects.requireNonNullElseGet(groups.get(group), Entry::new);
    groups.putLast(group, entry);
    if (groups.size() > MAX_GROUPS) {
      groups.pollFirstEntry();
    }
    if (entry.events.isEmpty() || (!entry.open && nowMs - entry.endedMs > MINUTE_MS)) {
      entry.seriesStartMs = nowMs;
      entry.seriesLength = 0;
    }
    var event = new Event(nowMs, printable(member), printable(reason), null);
    entry.open = true;
    entry.seriesLength++;
    entry.events.add(event);
    if (entry.events.size() > MAX_EVENTS) {
      entry.events.removeFirst();
    }
    if ((entry.seriesLength <= MAX_EVENTS || nowMs - entry.loggedMs >= MINUTE_MS)
        && mayLog(nowMs)) {
      entry.loggedMs = nowMs;
      entry.logEnd = true;
      LOG.info(
          "Group {} rebalances ({} in a row): {}",
          printable(group),
          entry.seriesLength,
          event.reason);
    }
  }

  synchronized void end(String group) {
    if (!(groups.get(group) instanceof Entry entry) || !entry.open) {
      return;
    }
    long nowMs = clock.wallMs();
    if (entry.logEnd) {
      long startMs =
          entry.events.stream()
              .filter(it -> it.durationMs == null)
              .findFirst()
              .orElseThrow()
              .timeMs;
      LOG.info("Group {} has rebalanced in {} ms", printable(group), nowMs - startMs);
    }
    entry.logEnd = false;
    entry.open = false;
    entry.endedMs = nowMs;
    entry.events.replaceAll(it ->
        it.durationMs == null
            ? new Event(it.timeMs, it.member, it.reason, Math.max(0, nowMs - it.timeMs))
            : it);
    onEnd.accept(group);
  }

  synchronized void forget(Predicate<String> selected) {
    groups.keySet().removeIf(selected);
  }

  public synchronized List<Recent> recent() {
    List<Recent> all = new ArrayList<>();
    groups.forEach((id, it) ->
        all.add(new Recent(id, it.seriesStartMs, it.seriesLength, List.copyOf(it.events))));
    return all;
  }

  private boolean mayLog(long nowMs) {
    if (nowMs / MINUTE_MS != logMinute) {
      if (logLines > MAX_LINES_PER_MINUTE) {
        LOG.info("{} more rebalances were not logged", logLines - MAX_LINES_PER_MINUTE);
      }
      logMinute = nowMs / MINUTE_MS;
      logLines = 0;
    }
    return ++logLines <= MAX_LINES_PER_MINUTE;
  }

  /// Clients choose ids and reasons.
  static String printable(String text) {
    var result = new StringBuilder();
    text.codePoints()
        .limit(MAX_TEXT_LENGTH)
        .forEach(c -> result.appendCodePoint(Character.isISOControl(c) ? '?' : c));
    return result.toString();
  }
}
