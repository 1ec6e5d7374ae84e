package io.millrace.cli.size;

import io.millrace.admin.sizing.CpuLoad;
import io.millrace.admin.sizing.RequestRates;

/// The work that the workers of a checkout add to that of its orders: invoices, coordinators'
/// records and markers. [Requests] has the bytes of both topics.
///
/// @param partitions of the invoices
/// @param replicas online replicas per partition, on average
/// @param nodes online nodes
record Transactions(Workload workload, long partitions, double replicas, double nodes) {
  /// What the coordinators need beyond requests and appends. Modelled: it is the difference between
  /// one measurement and the other terms, not a part of the fit.
  private static final double COORDINATOR_SECONDS = 450e-6;

  /// Of the two coordinators' topics, by default.
  private static final int COORDINATOR_PARTITIONS = 100;

  /// The default of the workers' producers.
  private static final double LINGER_MS = 5;

  double cores(double coresPerNode) {
    double perSecond = workload.transactionsPerSecond();
    double orders = workload.inputPerSecond() / perSecond;
    double owned = Math.max(1, (double) partitions / workload.workers);
    double written = Requests.distinct(owned, orders);
    double leaders = Requests.distinct(Math.min(nodes, owned), orders);
    double produces =
        workload.commitIntervalMs == 0
            ? leaders
            : Math.max(leaders, 1 / (1 / orders + LINGER_MS / workload.commitIntervalMs / leaders));
    double invoiceBatches = produces * Requests.distinct(written / leaders, orders / produces);

    // Each leader, and the group's coordinator, adds its partitions and gets their markers.
    double participants = leaders + 1;
    // A state for each participant, the decision and the offsets.
    double coordinatorWrites = participants + 2;
    double batches = invoiceBatches + coordinatorWrites + written + 1;
    double writes = produces + coordinatorWrites + participants;
    // TxnOffsetCommit and EndTxn; a request between brokers costs CPU at both ends.
    double requests = produces + 2 + 2 * 2 * participants * (1 - 1 / nodes);

    var replication =
        new RequestRates(
            nodes, partitions + COORDINATOR_PARTITIONS, perSecond * writes, batches / writes);
    // Only a marker makes invoices readable.
    var reads = new RequestRates(nodes, partitions, perSecond * leaders, written / leaders);
    var load =
        new CpuLoad(
            0,
            perSecond * requests,
            batches / requests,
            replicas,
            workload.readers,
            workload.tls,
            replication.framesPerSecond(replicas, coresPerNode),
            workload.readers * reads.fetchesPerSecond(workload.membersPerGroup()));
    return load.cores() + perSecond * COORDINATOR_SECONDS;
  }
}
