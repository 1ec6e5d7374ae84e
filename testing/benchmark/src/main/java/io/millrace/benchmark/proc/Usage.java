package io.millrace.benchmark.proc;

/// What happened between the start and the stop of a [Meter].
///
/// @param seconds wall time
/// @param brokerCpuSeconds user and system time of the broker
/// @param clientCpuSeconds the same of the load generator
/// @param switches context switches of the broker's threads
/// @param peakRssKb the broker's largest resident set since it began
/// @param rssKb the broker's resident set at the end
/// @param foreign share of the whole machine (0 to 1) that went to other work, the host's included
/// @param allocatedBytes what the broker's threads allocated on the heap, [#NOT_KNOWN] where they
///   could not be asked
/// @param threads the CPU time of each broker thread
public record Usage(
    double seconds,
    double brokerCpuSeconds,
    double clientCpuSeconds,
    long switches,
    long peakRssKb,
    long rssKb,
    double foreign,
    long allocatedBytes,
    ThreadCpu threads,
    DiskWork disk) {

  /// No figure for the heap.
  public static final long NOT_KNOWN = -1;

  /// The same for a broker that had a load for only so long, and others for the rest of the time.
  public Usage within(double loadedSeconds) {
    return new Usage(
        loadedSeconds,
        brokerCpuSeconds,
        clientCpuSeconds * loadedSeconds / seconds,
        switches,
        peakRssKb,
        rssKb,
        foreign,
        allocatedBytes,
        threads,
        new DiskWork(disk.syncs(), Double.NaN));
  }

  /// The JIT compilers' share of the broker's CPU time.
  public double compilerPercent() {
    return brokerCpuSeconds == 0 ? 0 : 100 * threads.compilerSeconds() / brokerCpuSeconds;
  }

  /// The cores that the brokers, the load generator and other programs left unused.
  public double idleCores() {
    double available = Runtime.getRuntime().availableProcessors() * (1 - foreign);
    return Math.max(0, available - (brokerCpuSeconds + clientCpuSeconds) / seconds);
  }

  public double rssMegabytes() {
    return rssKb * 1024 / 1e6;
  }
}
