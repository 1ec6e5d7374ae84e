package io.millrace.benchmark.proc;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// How much of the machine went to anybody but this process and its children while children came
/// and went. A child that is alive is asked; one that has ended was added to this process's account
/// by the kernel when it was waited for. Kernel threads are not other work: they write back the
/// brokers' data.
public final class OtherWork {
  private static final Path MACHINE = Path.of("/proc/stat");
  private static final Path SELF = Path.of("/proc/self/stat");

  private final ThreadCpu kernelBefore = ThreadCpu.ofKernel();
  private final long nanosBefore = System.nanoTime();
  private final long ticksBefore = foreignTicks();

  /// The share of the whole machine since this object was created, 0 to 1.
  public double share() {
    double seconds = (System.nanoTime() - nanosBefore) / 1e9;
    long ticks = foreignTicks() - ticksBefore - ThreadCpu.ofKernel().since(kernelBefore).ticks();
    return Math.max(0, ticks)
        / (double) ProcStat.TICKS_PER_SECOND
        / (seconds * ProcStat.processors(read(MACHINE)));
  }

  private static long foreignTicks() {
    return ProcStat.busyTicks(read(MACHINE))
        - ProcStat.cpuTicksWithChildren(read(SELF))
        - ProcessHandle.current().children().mapToLong(OtherWork::cpuTicks).sum();
  }

  private static long cpuTicks(ProcessHandle child) {
    try {
      return ProcessSnapshot.cpuTicks(child.pid());
    } catch (UncheckedIOException _) {
      return 0; // It has just ended.
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(file + " cannot be read: is this Linux?", e);
    }
  }
}
