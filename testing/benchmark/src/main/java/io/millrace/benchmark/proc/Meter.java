package io.millrace.benchmark.proc;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Measures broker processes together, from its creation until [#stop]. A process that starts
/// meanwhile counts in full.
public final class Meter {
  private static final ProcessSnapshot NOT_STARTED = new ProcessSnapshot(0, Map.of(), 0, 0);
  private static final long SELF = ProcessHandle.current().pid();

  private final Supplier<List<Long>> pids;
  private final Map<Long, Long> allocatedBefore = new HashMap<>();
  private final Map<Long, ProcessSnapshot> before = new HashMap<>();
  private final Map<Long, Double> syncsBefore = new HashMap<>();
  private final double deviceBytesBefore;
  private final ThreadCpu threadsBefore;
  private final OtherWork otherWork;
  private final long clientBefore;
  private final long nanosBefore;

  /// @param withAllocation attaches to each JVM, which takes about a second and costs it memory
  public Meter(Supplier<List<Long>> pids, boolean withAllocation) {
    this.pids = pids;
    for (long pid : pids.get()) {
      resetPeakMemory(pid);
      if (withAllocation) {
        allocatedBefore.put(pid, HeapAllocation.of(pid));
      }
    }
    otherWork = new OtherWork();
    threadsBefore = ThreadCpu.of(pids.get());
    pids.get().forEach(pid -> before.put(pid, ProcessSnapshot.of(pid)));
    pids.get().forEach(pid -> syncsBefore.put(pid, DiskWork.syncsOf(pid)));
    deviceBytesBefore = DiskWork.deviceBytes(pids.get());
    clientBefore = ProcessSnapshot.cpuTicks(SELF);
    nanosBefore = System.nanoTime();
  }

  public double seconds() {
    return (System.nanoTime() - nanosBefore) / 1e9;
  }

  /// CPU, context switches and allocation of all processes, and the memory of the largest.
  public Usage stop() {
    double seconds = seconds();
    double clientTicks = ProcessSnapshot.cpuTicks(SELF) - clientBefore;
    double ticks = 0;
    long switches = 0;
    long peakRssKb = 0;
    long rssKb = 0;
    double syncs = 0;
    for (long pid : pids.get()) {
      ProcessSnapshot first = before.getOrDefault(pid, NOT_STARTED);
      ProcessSnapshot last = ProcessSnapshot.of(pid);
      ticks += last.cpuTicks() - first.cpuTicks();
      syncs += DiskWork.syncsOf(pid) - syncsBefore.getOrDefault(pid, 0.0);
      switches += last.switchesSince(first);
      peakRssKb = Math.max(peakRssKb, last.peakRssKb());
      rssKb = Math.max(rssKb, last.rssKb());
    }
    var disk = new DiskWork(syncs, DiskWork.deviceBytes(pids.get()) - deviceBytesBefore);
    ThreadCpu threads = ThreadCpu.of(pids.get()).since(threadsBefore);
    return new Usage(
        seconds,
        ticks / ProcStat.TICKS_PER_SECOND,
        clientTicks / ProcStat.TICKS_PER_SECOND,
        switches,
        peakRssKb,
        rssKb,
        otherWork.share(),
        allocated(),
        threads,
        disk);
  }

  /// Called last, so that attaching is not measured.
  private long allocated() {
    return allocatedBefore.entrySet().stream()
        .mapToLong(each -> HeapAllocation.since(each.getKey(), each.getValue()))
        .reduce((a, b) -> a == Usage.NOT_KNOWN || b == Usage.NOT_KNOWN ? Usage.NOT_KNOWN : a + b)
        .orElse(Usage.NOT_KNOWN);
  }

  private static void resetPeakMemory(long pid) {
    try {
      Files.writeString(Path.of("/proc", Long.toString(pid), "clear_refs"), "5");
    } catch (IOException _) {
      // VmHWM is then an upper bound.
    }
  }
}
