package io.millrace.cli.size;

import io.millrace.admin.sizing.CpuLoad;
import io.millrace.admin.sizing.RequestRates;

/// The requests that a workload causes. More clients and more nodes make each request smaller.
///
/// Where the number of clients is unknown, each produce request is assumed to be fetched alone.
///
/// @param partitions that the producers write to
/// @param replicas online replicas per partition, on average
/// @param nodes online nodes
record Requests(Workload workload, long partitions, double replicas, double nodes) {
  CpuLoad cpuLoad(double coresPerNode) {
    var rates = new RequestRates(nodes, partitions, producePerSecond(), batchesPerRequest());
    return new CpuLoad(
        workload.bytesPerSecond() / 1e9,
        producePerSecond(),
        batchesPerRequest(),
        replicas,
        workload.readers,
        workload.tls,
        workload.producers == null
            ? producePerSecond() * (replicas - 1)
            : rates.framesPerSecond(replicas, coresPerNode),
        workload.readers
            * (workload.consumers == null
                ? producePerSecond()
                : rates.fetchesPerSecond(workload.membersPerGroup())));
  }

  /// A producer's request has its first message, and those for the same leader during its linger.
  double messagesPerRequest() {
    double perBatch = Math.max(1, workload.batchBytes / workload.messageBytes);
    if (workload.producers == null) {
      return perBatch;
    }
    double perConnection = workload.inputPerSecond() / workload.producers / leaders();
    return Math.min(
        1 + perConnection * workload.lingerMs / 1_000, perBatch * partitionsPerLeader());
  }

  double batchesPerSecond() {
    return producePerSecond() * batchesPerRequest();
  }

  private double batchesPerRequest() {
    if (workload.producers == null) {
      return Math.min(messagesPerRequest(), workload.partitionsPerRequest);
    }
    return distinct(partitionsPerLeader(), messagesPerRequest());
  }

  /// The expected number of different partitions or leaders among some messages.
  static double distinct(double choices, double messages) {
    return choices <= 1 ? 1 : choices * (1 - Math.pow(1 - 1 / choices, Math.max(1, messages)));
  }

  private double producePerSecond() {
    return workload.inputPerSecond() / messagesPerRequest();
  }

  private double leaders() {
    return Math.min(nodes, partitions);
  }

  private double partitionsPerLeader() {
    return partitions / leaders();
  }
}
