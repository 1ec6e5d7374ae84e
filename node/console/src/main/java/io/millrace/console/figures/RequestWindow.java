package io.millrace.console.figures;

import io.millrace.admin.report.TrafficReport.Requests;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// One broker's requests in the last minute, or in the part of it that its reports cover.
final class RequestWindow {
  private static final long LENGTH_MS = 60_000;

  private record Mark(long uptimeMs, Requests totals) {}

  private final Deque<Mark> marks =
      new ArrayDeque<>(List.of(new Mark(0, new Requests(List.of(), 0))));

  void add(long uptimeMs, Requests totals) {
    marks.addLast(new Mark(uptimeMs, totals));
    marks.removeIf(mark -> uptimeMs - mark.uptimeMs > LENGTH_MS);
  }

  boolean isKnown() {
    return marks.getLast().uptimeMs > marks.getFirst().uptimeMs;
  }

  double errorsPerSecond() {
    Mark first = marks.getFirst();
    Mark last = marks.getLast();
    return (last.totals.errors() - first.totals.errors()) * 1e3 / (last.uptimeMs - first.uptimeMs);
  }

  /// See [Requests#produceTimes].
  long produceTimes(int bucket) {
    return count(marks.getLast(), bucket) - count(marks.getFirst(), bucket);
  }

  private static long count(Mark mark, int bucket) {
    List<Long> times = mark.totals.produceTimes();
    return bucket < times.size() ? times.get(bucket) : 0;
  }
}
