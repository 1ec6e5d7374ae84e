package io.millrace.benchmark.proc;

import java.util.List;

/// Measures several broker processes together, from its making to [#stop]. All of them live
/// throughout.
public final class ClusterMeter {
  private final List<Long> brokers;
  private final List<Long> known;
  private final List<Long> allocatedBefore;
  private final List<ProcessSnapshot> before;
  private final ThreadCpu threadsBefore;
  private final long clientBefore;
  private final OtherWork otherWork;
  private final long nanosBefore;

  private ClusterMeter(List<Long> brokers, List<Long> known, boolean withHeap) {
    this.brokers = List.copyOf(brokers);
    this.known = List.copyOf(known);
    this.allocatedBefore =
        this.brokers.stream()
            .map(pid -> withHeap ? HeapAllocation.of(pid) : HeapAllocation.UNKNOWN)
            .toList();
    this.threadsBefore = ThreadCpu.of(brokers);
    this.before = this.brokers.stream().map(ProcessSnapshot::of).toList();
    this.clientBefore = ProcessSnapshot.cpuTicks(self());
    this.otherWork = OtherWork.since(this.known);
    this.nanosBefore = System.nanoTime();
  }

  /// Begins to measure.
  ///
  /// @param brokers process ids
  /// @param known process ids of all brokers of this comparison, whose CPU is no foreign work
  public static ClusterMeter start(List<Long> brokers, List<Long> known) {
    return new ClusterMeter(brokers, known, true);
  }

  /// Does not attach to the JVMs, which costs them memory and fails on a frozen one.
  public static ClusterMeter withoutAllocation(List<Long> processes) {
    return withoutAllocation(processes, processes);
  }

  public static ClusterMeter withoutAllocation(List<Long> brokers, List<Long> known) {
    return new ClusterMeter(brokers, known, false);
  }

  /// What was spent since the start: CPU, switches and allocation of all brokers together, memory
  /// of the largest one.
  public Usage stop() {
    double seconds = (System.nanoTime() - nanosBefore) / 1e9;
    double foreign = otherWork.share(known);
    long clientTicks = ProcessSnapshot.cpuTicks(self()) - clientBefore;
    long ticks = 0;
    long switches = 0;
    long peakRssKb = 0;
    long rssKb = 0;
    for (int i = 0; i < brokers.size(); i++) {
      ProcessSnapshot after = ProcessSnapshot.of(brokers.get(i));
      ticks += after.cpuTicks() - before.get(i).cpuTicks();
      switches += after.switchesSince(before.get(i));
      peakRssKb = Math.max(peakRssKb, after.peakRssKb());
      rssKb = Math.max(rssKb, after.rssKb());
    }
    ThreadCpu threads = ThreadCpu.of(brokers).since(threadsBefore);
    return new Usage(
        seconds,
        ticks / (double) ProcStat.TICKS_PER_SECOND,
        clientTicks / (double) ProcStat.TICKS_PER_SECOND,
        switches,
        peakRssKb,
        rssKb,
        foreign,
        allocated(),
        threads);
  }

  /// Asked last, so that the asking is not measured.
  private long allocated() {
    long bytes = 0;
    for (int i = 0; i < brokers.size(); i++) {
      long more = HeapAllocation.since(brokers.get(i), allocatedBefore.get(i));
      if (more == Usage.NOT_KNOWN) {
        return Usage.NOT_KNOWN;
      }
      bytes += more;
    }
    return bytes;
  }

  private static long self() {
    return ProcessHandle.current().pid();
  }
}
