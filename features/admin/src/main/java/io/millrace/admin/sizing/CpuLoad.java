package io.millrace.admin.sizing;

import java.util.Arrays;
import java.util.function.ToDoubleFunction;

/// The properties of a workload that determine its CPU cost.
///
/// @param requestsPerSecond produce requests
/// @param batchesPerRequest a request has one batch for each partition that it writes to
/// @param replicas online replicas per partition, on average
/// @param readers groups that read every record
public record CpuLoad(
    double gbPerSecond,
    double requestsPerSecond,
    double batchesPerRequest,
    double replicas,
    int readers,
    boolean tls,
    double followerFetchesPerSecond,
    double consumerFetchesPerSecond) {

  /// Each follower and group fetches the records of each produce request alone.
  public CpuLoad(
      double gbPerSecond,
      double requestsPerSecond,
      double batchesPerRequest,
      double replicas,
      int readers,
      boolean tls) {
    this(
        gbPerSecond,
        requestsPerSecond,
        batchesPerRequest,
        replicas,
        readers,
        tls,
        requestsPerSecond * (replicas - 1),
        requestsPerSecond * readers);
  }

  /// The units of a term that the whole cluster handles per second.
  public double quantity(CpuTerm term) {
    double followers = replicas - 1;
    double fetchers = followers + readers;
    return switch (term) {
      // A follower's fetch costs CPU at both ends.
      case REQUEST -> requestsPerSecond + 2 * followerFetchesPerSecond + consumerFetchesPerSecond;
      // Where a fetch combines produce requests, their first batches become further ones.
      case FURTHER_BATCH ->
          requestsPerSecond * (batchesPerRequest - 1) * replicas
              + (requestsPerSecond * followers - followerFetchesPerSecond)
              + Math.max(0, requestsPerSecond * readers - consumerFetchesPerSecond);
      case GB_WRITTEN -> gbPerSecond * replicas;
      case GB_SENT -> gbPerSecond * fetchers;
      case TLS_REQUEST -> tls ? quantity(CpuTerm.REQUEST) : 0;
      case GB_OF_TLS -> tls ? gbPerSecond * (1 + fetchers + followers) : 0;
    };
  }

  /// The cores that the whole cluster uses.
  public double cores() {
    return cores(CpuTerm::cpuSeconds);
  }

  /// The same with other constants.
  public double cores(ToDoubleFunction<CpuTerm> cpuSeconds) {
    return Arrays.stream(CpuTerm.values())
        .mapToDouble(term -> quantity(term) * cpuSeconds.applyAsDouble(term))
        .sum();
  }
}
