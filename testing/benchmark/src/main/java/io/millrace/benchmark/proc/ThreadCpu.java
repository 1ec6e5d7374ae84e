package io.millrace.benchmark.proc;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/// The CPU time of threads, either since their start or within an interval.
///
/// @param threads by thread id
public record ThreadCpu(Map<Long, Entry> threads) {
  static final ThreadCpu NONE = new ThreadCpu(Map.of());

  private static final String COMPILER = "JIT compiler";
  private static final String EVENT_LOOP = "loop";

  /// `PF_KTHREAD` among the flags of `/proc/PID/stat`.
  private static final long KERNEL_THREAD = 0x0020_0000;

  /// One thread.
  ///
  /// @param name at most 15 characters, as the kernel stores it
  /// @param systemTicks the part of `ticks` in the kernel
  public record Entry(long pid, String name, long ticks, long systemTicks) {
    String pool() {
      if (name.matches("C[12] Compiler.*")) {
        return COMPILER;
      }
      return name.matches("(G1 |GC Thread|VM Thread).*")
          ? "GC and VM"
          : name.replaceFirst("[-#\\d]+$", "");
    }
  }

  /// Seconds in user mode and in the kernel.
  public record Modes(double user, double kernel) {}

  static ThreadCpu of(List<Long> pids) {
    Map<Long, Entry> threads = new HashMap<>();
    for (long pid : pids) {
      forEachStat(
          Path.of("/proc/" + pid + "/task"), (id, stat) -> threads.put(id, entry(pid, stat)));
    }
    return new ThreadCpu(threads);
  }

  /// The ids of the JIT compilers' threads.
  public static List<Long> compilersOf(List<Long> pids) {
    return of(pids).threads.entrySet().stream()
        .filter(it -> it.getValue().pool().equals(COMPILER))
        .map(Map.Entry::getKey)
        .toList();
  }

  /// The kernel's threads, which write back and reclaim the brokers' pages. A PID namespace hides
  /// them.
  static ThreadCpu ofKernel() {
    Map<Long, Entry> threads = new HashMap<>();
    forEachStat(
        Path.of("/proc"),
        (id, stat) -> {
          if (isKernelWorker(stat)) {
            threads.put(id, entry(id, stat));
          }
        });
    return new ThreadCpu(threads);
  }

  /// Excludes `ksoftirqd`, whose time is not part of [ProcStat#busyTicks].
  static boolean isKernelWorker(String stat) {
    long flags = Long.parseLong(stat.substring(stat.lastIndexOf(')') + 2).split(" ")[6]);
    return (flags & KERNEL_THREAD) != 0 && !stat.contains("(ksoftirqd/");
  }

  /// Omits threads that have ended since `before`.
  ThreadCpu since(ThreadCpu before) {
    Map<Long, Entry> spent = new HashMap<>();
    threads.forEach((id, now) -> {
      Entry then = before.threads.getOrDefault(id, new Entry(now.pid, now.name, 0, 0));
      spent.put(
          id,
          new Entry(
              now.pid,
              now.name,
              Math.max(0, now.ticks - then.ticks),
              Math.max(0, now.systemTicks - then.systemTicks)));
    });
    return new ThreadCpu(spent);
  }

  long ticks() {
    return threads.values().stream().mapToLong(Entry::ticks).sum();
  }

  /// Adds up threads whose names differ only by a number, and omits idle ones.
  public Map<String, Double> secondsByPool() {
    Map<String, Double> pools = new TreeMap<>();
    for (Entry thread : threads.values()) {
      if (thread.ticks > 0) {
        pools.merge(thread.pool(), thread.ticks / (double) ProcStat.TICKS_PER_SECOND, Double::sum);
      }
    }
    return pools;
  }

  /// The time of the event loops, which Kafka does not have.
  public Modes loopSeconds() {
    double user = 0;
    double kernel = 0;
    for (Entry thread : threads.values()) {
      if (thread.pool().equals(EVENT_LOOP)) {
        user += thread.ticks - thread.systemTicks;
        kernel += thread.systemTicks;
      }
    }
    return new Modes(user / ProcStat.TICKS_PER_SECOND, kernel / ProcStat.TICKS_PER_SECOND);
  }

  public double compilerSeconds() {
    return secondsByPool().getOrDefault(COMPILER, 0.0);
  }

  /// The busiest event loop's CPU time over the mean of its node, on the worst Millrace node.
  ///
  /// @param loops per node; a loop that was never used has no thread
  public OptionalDouble busiestLoopToMean(int loops) {
    return threads.values().stream()
        .filter(thread -> thread.ticks > 0 && thread.pool().equals(EVENT_LOOP))
        .collect(Collectors.groupingBy(Entry::pid, Collectors.summarizingLong(Entry::ticks)))
        .values()
        .stream()
        .mapToDouble(node -> (double) node.getMax() * loops / node.getSum())
        .max();
  }

  private static Entry entry(long pid, String stat) {
    return new Entry(
        pid,
        stat.substring(stat.indexOf('(') + 1, stat.lastIndexOf(')')),
        ProcStat.cpuTicks(stat),
        ProcStat.systemTicks(stat));
  }

  private static void forEachStat(Path directory, BiConsumer<Long, String> action) {
    try (DirectoryStream<Path> tasks = Files.newDirectoryStream(directory, "[0-9]*")) {
      for (Path task : tasks) {
        try {
          action.accept(
              Long.valueOf(task.getFileName().toString()),
              Files.readString(task.resolve("stat"), StandardCharsets.ISO_8859_1));
        } catch (IOException _) {
          // The thread has ended since the directory was listed.
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(directory + " cannot be read", e);
    }
  }
}
