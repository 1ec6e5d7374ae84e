package io.millrace.server;

import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.runtime.metrics.Names;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/// This JVM, by the names of Prometheus' Java client.
final class JvmFigures implements MetricSource {

  @Override
  public void write(MetricSink out) {
    memory(out, "used", "Memory in use.", MemoryUsage::getUsed);
    memory(out, "committed", "Memory taken from the system.", MemoryUsage::getCommitted);
    memory(out, "max", "The memory limit, or -1 if there is none.", MemoryUsage::getMax);
    collections(out);
    threads(out);
    out.single(
        "jvm_classes_loaded",
        Kind.GAUGE,
        "Loaded classes.",
        ManagementFactory.getClassLoadingMXBean().getLoadedClassCount());
  }

  /// The client has renamed them once, and boards know either name.
  private static void memory(
      MetricSink out, String name, String help, ToLongFunction<MemoryUsage> of) {
    List<String> families =
        out.names() == Names.STRIMZI
            ? List.of("jvm_memory_" + name + "_bytes")
            : List.of("jvm_memory_" + name + "_bytes", "jvm_memory_bytes_" + name);
    var memory = ManagementFactory.getMemoryMXBean();
    for (String family : families) {
      out.family(family, Kind.GAUGE, help)
          .sample(of.applyAsLong(memory.getHeapMemoryUsage()), "area", "heap")
          .sample(of.applyAsLong(memory.getNonHeapMemoryUsage()), "area", "nonheap");
    }
  }

  private static void collections(MetricSink out) {
    out.family("jvm_gc_collection_seconds_count", Kind.COUNTER, "Garbage collections.");
    for (GarbageCollectorMXBean gc : ManagementFactory.getGarbageCollectorMXBeans()) {
      out.sample(gc.getCollectionCount(), "gc", gc.getName());
    }
    out.family("jvm_gc_collection_seconds_sum", Kind.COUNTER, "Time spent in garbage collections.");
    for (GarbageCollectorMXBean gc : ManagementFactory.getGarbageCollectorMXBeans()) {
      out.sample(gc.getCollectionTime() / 1e3, "gc", gc.getName());
    }
  }

  private static void threads(MetricSink out) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    gauge(out, "current", "Threads.", threads.getThreadCount());
    gauge(out, "daemon", "Daemon threads.", threads.getDaemonThreadCount());
    gauge(out, "peak", "Peak number of threads.", threads.getPeakThreadCount());
    long[] deadlocked = threads.findDeadlockedThreads();
    gauge(out, "deadlocked", "Deadlocked threads.", deadlocked == null ? 0 : deadlocked.length);
    Map<Thread.State, Integer> states = new EnumMap<>(Thread.State.class);
    for (Thread.State state : Thread.State.values()) {
      states.put(state, 0);
    }
    for (ThreadInfo thread : threads.getThreadInfo(threads.getAllThreadIds())) {
      if (thread != null) {
        states.merge(thread.getThreadState(), 1, Integer::sum);
      }
    }
    out.family("jvm_threads_state", Kind.GAUGE, "Threads by state.");
    states.forEach((state, count) -> out.sample(count, "state", state.name()));
  }

  private static void gauge(MetricSink out, String name, String help, int value) {
    out.single("jvm_threads_" + name, Kind.GAUGE, help, value);
  }
}
