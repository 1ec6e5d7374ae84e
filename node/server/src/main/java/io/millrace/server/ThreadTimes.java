package io.millrace.server;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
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
    for (Thread thread : platformThreads()) {
      long nanos = threads.getThreadCpuTime(thread.threadId());
      if (nanos >= 0) {
        String name = POOL_WORKER.matcher(ThreadLabel.of(thread)).replaceFirst("$1");
        now.put(thread.threadId(), new Worked(name, nanos / 1e9));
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

  private List<Thread> platformThreads() {
    ThreadGroup root = Thread.currentThread().getThreadGroup();
    while (root.getParent() != null) {
      root = root.getParent();
    }
    // With room for threads that start meanwhile.
    var all = new Thread[2 * threads.getThreadCount() + 64];
    int count = root.enumerate(all);
    return Arrays.asList(all).subList(0, count);
  }
}
