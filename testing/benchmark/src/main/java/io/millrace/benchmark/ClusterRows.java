package io.millrace.benchmark;

import static io.millrace.benchmark.row.RowSpec.Trait.ALONE;
import static io.millrace.benchmark.row.RowSpec.Trait.BUSY_BETWEEN_RUNS;
import static io.millrace.benchmark.row.RowSpec.Trait.BY_NAME;
import static io.millrace.benchmark.row.RowSpec.Trait.FLOOR;
import static io.millrace.benchmark.row.RowSpec.Trait.NO_WARM_UP;
import static io.millrace.benchmark.row.RowSpec.Trait.PRINTS_RUNS;
import static io.millrace.benchmark.row.RowSpec.Trait.SEQUENTIAL;
import static io.millrace.benchmark.row.RowSpec.row;

import io.millrace.benchmark.busy.BulkReaders;
import io.millrace.benchmark.failover.Blow;
import io.millrace.benchmark.failover.ClusterStartRow;
import io.millrace.benchmark.failover.ControllerRow;
import io.millrace.benchmark.failover.DiskFailoverRow;
import io.millrace.benchmark.failover.FailoverRow;
import io.millrace.benchmark.failover.QueueFailoverRow;
import io.millrace.benchmark.failover.SlowDiskRow;
import io.millrace.benchmark.failover.TakeoverRow;
import io.millrace.benchmark.fleet.FleetRow;
import io.millrace.benchmark.keyed.ColdStartRow;
import io.millrace.benchmark.keyed.KeyedLoad;
import io.millrace.benchmark.keyed.KeyedRow;
import io.millrace.benchmark.keyed.LoopBalanceRow;
import io.millrace.benchmark.keyed.ProductionRow;
import io.millrace.benchmark.link.LinkCpuRow;
import io.millrace.benchmark.link.LinkFailoverRow;
import io.millrace.benchmark.link.LinkMemoryRow;
import io.millrace.benchmark.link.LinkRpoRow;
import io.millrace.benchmark.link.LinkThroughputRow;
import io.millrace.benchmark.queue.QueueRow;
import io.millrace.benchmark.replicated.LoadedFailoverRow;
import io.millrace.benchmark.replicated.RegionsRow;
import io.millrace.benchmark.replicated.ReplicatedRow;
import io.millrace.benchmark.replicated.SmallBatchesRow;
import io.millrace.benchmark.replicated.SteadyRow;
import io.millrace.benchmark.replicated.TransactionsRow;
import io.millrace.benchmark.rolling.RollingRestartRow;
import io.millrace.benchmark.row.Row;
import io.millrace.benchmark.row.RowSpec;
import io.millrace.benchmark.row.RowSpec.Trait;
import io.millrace.benchmark.sizing.SizingRow;
import io.millrace.benchmark.tier.BacklogRow;
import io.millrace.benchmark.tier.CatalogRow;
import io.millrace.benchmark.tier.ColdScanRow;
import io.millrace.benchmark.tier.NewReplicaRow;
import io.millrace.benchmark.tier.UploadRow;
import java.util.List;

/// The rows that start their own clusters.
final class ClusterRows {
  private ClusterRows() {}

  static List<RowSpec> replication() {
    String orders = "three nodes, 3 partitions x 3 replicas, orders of 200 B: ";
    String small = "three nodes, 64 partitions x 3 replicas, acks=all";
    String requests = ": one record of 100 B a request, 64 connections, 1 in flight";
    String java =
        "three nodes, 6 partitions x 3 replicas, acks=all, idempotent: a Java producer of ";
    String costs = "; CPU of all brokers together, memory of the largest";
    return List.of(
        fleet("fleet", new FleetRow(false)),
        fleet("secure-fleet", new FleetRow(true)),
        fleet("paced-fleet", FleetRow.paced()),
        keyed("production", new ProductionRow()).with(FLOOR),
        row("cold-start", new ColdStartRow(), ALONE, BY_NAME, NO_WARM_UP)
            .withMaxRuns(1)
            .titled(
                "the first seconds of the production load on new nodes, JIT compilation included"),
        rollingRestart("fleet", RollingRestartRow.Load.FLEET),
        rollingRestart("production", RollingRestartRow.Load.PRODUCTION),
        keyed("keyed-2k", new KeyedRow(KeyedLoad.plain(2_000))).with(FLOOR),
        keyed("keyed-20k", new KeyedRow(KeyedLoad.plain(20_000))).with(FLOOR),
        keyed("loop-balance", new LoopBalanceRow()),
        cluster("replicated-bulk", new ReplicatedRow(ReplicatedRow.Pace.BULK), FLOOR)
            .titled(java + "records of 1 KiB in batches of up to 64 KiB" + costs),
        cluster("replicated-latency", new ReplicatedRow(ReplicatedRow.Pace.LATENCY))
            .titled(
                java
                    + "2,000 records/s of 1 KiB without linger and a consumer, from due"
                    + " to its arrival there"
                    + costs),
        cluster("replicated-small", new SmallBatchesRow(false)).titled(small + requests),
        cluster("replicated-durable", new SmallBatchesRow(true))
            .titled(small + ", flush.messages=1" + requests),
        cluster("transactions-small", new TransactionsRow(TransactionsRow.Kind.SMALL))
            .titled(orders + "one producer commits one order per partition in each transaction"),
        cluster("transactions-pipeline", new TransactionsRow(TransactionsRow.Kind.PIPELINE))
            .titled(
                orders
                    + "read-process-write with up to 5,000 orders and their offsets in each transaction"),
        cluster("replicated-hour", new SteadyRow(), NO_WARM_UP)
            .withMaxRuns(1)
            .titled(
                "three nodes, 6 partitions x 3 replicas, acks=all, idempotent: a Java producer as fast as"
                    + " it goes and a consumer, for an hour (a minute with --quick): elections of the quorum"
                    + " and of partitions, and what it cost"),
        cluster("regions", new RegionsRow())
            .titled(
                "three brokers with a round trip of 120 ms, 1 partition x 3 replicas, acks=all:"
                    + " throughput of 4 Java producers with batches of 1 MB, then latency at 19 records/s"));
  }

  static List<RowSpec> links() {
    String rpo = "rpo_ms of a link with a round trip of 120 ms, at up to 200 ";
    return List.of(
        link("link-cpu", new LinkCpuRow())
            .titled(
                "copy records of 1 KiB in 6 partitions to another cluster, by a link or by Kafka's MirrorMaker 2: CPU of all processes"),
        link("link-rpo", new LinkRpoRow(false)).titled(rpo + "records/s"),
        link("link-rpo-txn", new LinkRpoRow(true)).titled(rpo + "transactions/s"),
        link("link-distant", new LinkThroughputRow())
            .titled("copy one partition through a link with a round trip of 120 ms"),
        link("link-failover", new LinkFailoverRow())
            .titled(
                "fail over 1,000 partitions: from the request until each has acknowledged a write"),
        link("link-memory", new LinkMemoryRow())
            .titled(
                "a node with 10,000 mirrored partitions (1,000 with --quick), one record each"));
  }

  static List<RowSpec> failovers() {
    return List.of(
        failover(Blow.BROKER, true),
        failover(Blow.CONTROLLER, true),
        failover(Blow.BROKER, false),
        failover(Blow.CONTROLLER, false),
        failover(Blow.ROLLING, false),
        failover(Blow.FROZEN, false),
        failover(Blow.FROZEN_CONTROLLER, false),
        cluster("failover-loaded", new LoadedFailoverRow())
            .titled(
                "three nodes, 6 partitions x 3 replicas, a Java producer as fast as it goes, acks=all: a"
                    + " broker that is not the active controller gets SIGKILL; longest time between two"
                    + " acknowledgements of any partition"),
        diskFailure("disk-hanging", new DiskFailoverRow(false)),
        diskFailure("disk-full", new DiskFailoverRow(true)),
        cluster("disk-slow", new SlowDiskRow())
            .titled(
                "one node, two disks: 250 records/s to one, beside writes that take 100 ms on the other"));
  }

  static List<RowSpec> queuesAndTiers() {
    String limit = ", fetch.max.bytes of 1 MiB";
    String copy = "copy segments of 32 MiB to a folder, ";
    String scan = "2,000 records/s of 100 B beside a scan of remote segments";
    String latency = ": from due to its arrival at the consumer";
    return List.of(
        cluster("queue-work", new QueueRow(QueueRow.Mode.WORK))
            .titled(
                "16 workers on one partition accept records of 100 B, up to 500 per fetch" + limit),
        cluster("queue-single", new QueueRow(QueueRow.Mode.SINGLE))
            .titled("16 workers on one partition accept one record per fetch" + limit),
        cluster("queue-waiting", new QueueRow(QueueRow.Mode.WAITING))
            .titled("1,000 workers in 5 share groups wait for records" + limit),
        cluster("queue-failover", new QueueFailoverRow())
            .titled(
                "a Java share consumer, 100 records/s: the leader, which is not the active controller, gets SIGKILL"),
        cluster("tier-plugin", new UploadRow(true)).titled(copy + "both with LocalTieredStorage"),
        cluster("tier-upload", new UploadRow(false)).titled(copy + "Millrace with its own store"),
        cluster("tier-backlog", new BacklogRow())
            .titled("read one remote partition from a folder that is not in the page cache"),
        cluster("tier-scan", new ColdScanRow(false)).titled(scan + latency),
        cluster("tier-paced", new ColdScanRow(true))
            .titled(scan + " at " + BulkReaders.PACED_MEGABYTES_PER_SECOND + " MB/s" + latency),
        cluster("tier-replica", new NewReplicaRow(), NO_WARM_UP)
            .titled("a new replica of a remote partition, until it is in sync"),
        cluster("tier-catalog", new CatalogRow(), NO_WARM_UP)
            .titled("start with 1,000,000 remote segments, until all are known; then idle"));
  }

  static List<RowSpec> metadata() {
    String start =
        "three nodes with 10,000 partitions x 3 replicas (1,000 with --quick), a record in each,"
            + " %s together and started together: until all are led (metadata complete), until all"
            + " replicas are in sync (time); CPU of the three nodes";
    return List.of(
        cluster("failover-metadata", new ControllerRow())
            .titled(
                "three nodes, the active controller has no partition and gets SIGKILL: longest time"
                    + " between two changes of a topic's settings"),
        cluster("failover-many", new TakeoverRow())
            .titled(
                "three nodes, one leads 2,000 partitions x 3 replicas (500 with --quick) and gets"
                    + " SIGKILL: until others lead all of them"),
        cluster("cluster-start", new ClusterStartRow(true), NO_WARM_UP)
            .titled(start.formatted("stopped")),
        cluster("cluster-start-killed", new ClusterStartRow(false), NO_WARM_UP)
            .titled(start.formatted("killed with SIGKILL")));
  }

  static List<RowSpec> sizing() {
    return SizingRow.all().map(row -> row.with(ALONE, SEQUENTIAL, BY_NAME, PRINTS_RUNS)).toList();
  }

  private static RowSpec cluster(String name, Row runner, Trait... traits) {
    return row(name, runner, traits).with(ALONE, SEQUENTIAL, BY_NAME, PRINTS_RUNS);
  }

  private static RowSpec link(String name, Row runner) {
    return row(name, runner, ALONE, BY_NAME, NO_WARM_UP).withMaxRuns(3);
  }

  private static RowSpec fleet(String name, FleetRow runner) {
    return cluster(name, runner, FLOOR, BUSY_BETWEEN_RUNS).titled(runner.title());
  }

  private static RowSpec keyed(String name, KeyedRow runner) {
    return cluster(name, runner).titled(runner.title());
  }

  /// Few runs, because Millrace waits longer after each repeated failure of a disk.
  private static RowSpec diskFailure(String name, DiskFailoverRow runner) {
    return cluster(name, runner).withMaxRuns(3).titled(runner.title());
  }

  private static RowSpec rollingRestart(String name, RollingRestartRow.Load load) {
    return cluster("rolling-restart-" + name, new RollingRestartRow(load), BUSY_BETWEEN_RUNS)
        .withMaxRuns(1)
        .titled(
            "three nodes restart in turn under the clients of "
                + name
                + "; settled counts from the last node's return");
  }

  private static RowSpec failover(Blow blow, boolean secured) {
    String name = (secured ? "secure-" : "") + "failover-" + blow.label();
    return cluster(name, new FailoverRow(blow, secured))
        .titled(
            "three nodes"
                + (secured ? " with mutual TLS and SCRAM between themselves" : "")
                + ", 3 partitions x 3 replicas, 100 records/s each with acks=all: "
                + blow.what()
                + "; longest time between two acknowledgements of any partition");
  }
}
