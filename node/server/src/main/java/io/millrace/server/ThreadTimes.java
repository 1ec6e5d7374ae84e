package io.millrace.server;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// CPU time by the names of threads. A name's time never falls: what a thread had worked at the
/// last look stays when it has ended.
final class ThreadTimes {

  /// The JDK's pools give each new thread a higher number, which would add series without limit.
  private static final Pattern POOL_WORKER =
      Pattern.compile("^((?:ForkJoinPool|HttpClient).*[wW]orker)-\\d+$");

  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();

  /// By thread id, as of the last look.
  private Map<Long, Worked> alive = Map.of();

  /// By name, of threads that have ended.
  private final SortedMap<String, Double> ended = new TreeMap<>();

  private record Worked(String name, double seconds) {}

  /// Seconds by name, of all names that there have been.
  synchronized SortedMap<String, Double> read() {
    Map<Long, Worked> now = new LinkedHashMap<>();
    for (long id : threads.getAllThreadIds()) {
      ThreadInfo thread = threads.getThreadInfo(id);
      long nanos = threads.getThreadCpuTime(id);
      if (thread != null && nanos >= 0) {
        now.put(
            id,
            new Worked(
                POOL_WORKER.matcher(thread.getThreadName()).replaceFirst("$1"), nanos / 1e9));
      }
    }
    alive.forEach((id, before) -> {
      Worked still = now.get(id);
      if (still == null || !still.name().equals(before.name())) {
        ended.merge(before.name(), before.seconds(), Double::sum);
      }
    });
    alive = now;
    SortedMap<String, Double> sums = new TreeMap<>(ended);
    now.values().forEach(each -> sums.merge(each.name(), each.seconds(), Double::sum));
    return sums;
  }
}
