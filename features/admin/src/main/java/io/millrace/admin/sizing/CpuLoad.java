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
    double framesPerSecond,
    double consumerFetchesPerSecond) {

  /// The units of a term that the whole cluster handles per second.
  public double quantity(CpuTerm term) {
    double followers = replicas - 1;
    double fetchers = followers + readers;
    return switch (term) {
      // A replication frame costs CPU at both ends.
      case REQUEST -> requestsPerSecond + 2 * framesPerSecond + consumerFetchesPerSecond;
      case APPEND -> requestsPerSecond * batchesPerRequest * replicas;
      case READ -> requestsPerSecond * batchesPerRequest * readers;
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
