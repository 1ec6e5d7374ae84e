package io.millrace.benchmark;

import static io.millrace.benchmark.row.RowSpec.Trait.ALONE;
import static io.millrace.benchmark.row.RowSpec.Trait.BUSY_BETWEEN_RUNS;
import static io.millrace.benchmark.row.RowSpec.Trait.BY_NAME;
import static io.millrace.benchmark.row.RowSpec.Trait.FLOOR;
import static io.millrace.benchmark.row.RowSpec.Trait.NO_WARM_UP;
import static io.millrace.benchmark.row.RowSpec.Trait.PRINTS_RUNS;
import static io.millrace.benchmark.row.RowSpec.Trait.SEQUENTIAL;
import static io.millrace.benchmark.row.RowSpec.row;
import static io.millrace.benchmark.row.Runner.each;

import io.millrace.admin.text.Counts;
import io.millrace.benchmark.batch.BatchLoad;
import io.millrace.benchmark.busy.Neighbours;
import io.millrace.benchmark.failover.Failover;
import io.millrace.benchmark.failover.Failover.Fault;
import io.millrace.benchmark.failover.Outages;
import io.millrace.benchmark.fleet.CheckoutLoad;
import io.millrace.benchmark.fleet.FleetLoad;
import io.millrace.benchmark.keyed.KeyedClients;
import io.millrace.benchmark.keyed.KeyedLoad;
import io.millrace.benchmark.lifecycle.Starts;
import io.millrace.benchmark.link.Copies;
import io.millrace.benchmark.link.Mirrors;
import io.millrace.benchmark.load.SteadyLoad;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.queue.OrderedLoad;
import io.millrace.benchmark.queue.OrderedRestart;
import io.millrace.benchmark.queue.QueueLoad;
import io.millrace.benchmark.replicated.Replication;
import io.millrace.benchmark.replicated.TransactionalOrders;
import io.millrace.benchmark.rolling.RollingRestart;
import io.millrace.benchmark.row.Nodes;
import io.millrace.benchmark.row.Row;
import io.millrace.benchmark.row.RowSpec;
import io.millrace.benchmark.row.RowSpec.Trait;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.sizing.SizingRow;
import io.millrace.benchmark.tier.LargeCatalog;
import io.millrace.benchmark.tier.Tiering;
import io.millrace.toolkit.load.client.LoadShape;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// The rows that start their own clusters.
final class ClusterRows {
  private static final String WITH_TLS = "three nodes, TLS on every connection";
  private static final String WITHOUT_TLS = "three nodes, no TLS";

  private ClusterRows() {}

  static List<RowSpec> replication() {
    KeyedLoad production = KeyedLoad.PRODUCTION;
    String orders = "three nodes, 3 partitions x 3 replicas, orders of 200 B: ";
    String small = "three nodes, 64 partitions x 3 replicas, acks=all";
    String requests = ": one record of 100 B a request, 64 connections, 1 in flight";
    String java =
        "three nodes, 6 partitions x 3 replicas, acks=all, idempotent: a Java producer of ";
    String costs = "; CPU of all brokers together, memory of the largest";
    return List.of(
        fleet("fleet", Nodes.THREE, FleetLoad.RATE, FleetLoad::searching),
        fleet("secure-fleet", Nodes.TLS, FleetLoad.RATE, FleetLoad::searching),
        fleet("paced-fleet", Nodes.THREE, 1_000, clients -> clients.paced(1_000)),
        cluster("production", Nodes.TLS, production, FLOOR)
            .titled(WITH_TLS + ", " + production.description()),
        row("cold-start", each(production::cold), ALONE, BY_NAME, NO_WARM_UP)
            .withMaxRuns(1)
            .titled(
                "the first seconds of the production load on new nodes, JIT compilation included"),
        rollingRestart("fleet", Nodes.THREE, FleetLoad.RATE, FleetLoad::new),
        rollingRestart(
            "production", Nodes.TLS, production.rate(), it -> new KeyedClients(it, production)),
        keyed("keyed-2k", KeyedLoad.plain(2_000)),
        keyed("keyed-20k", KeyedLoad.plain(20_000)),
        cluster("loop-balance", Nodes.TLS.large(), production.withClients(Nodes.LARGE_CORES))
            .titled("as production, with 16 producers, 16 members per group and 16 apparent cores"),
        cluster("replicated-bulk", Replication.bulk(), FLOOR)
            .titled(java + "records of 1 KiB in batches of up to 64 KiB" + costs),
        cluster("replicated-latency", Replication.latency())
            .titled(
                java
                    + "2,000 records/s of 1 KiB without linger and a consumer, from due"
                    + " to its arrival there"
                    + costs),
        cluster("replicated-small", BatchLoad.wide(64, Map.of())).titled(small + requests),
        cluster("replicated-durable", BatchLoad.wide(64, Topic.DURABLE))
            .titled(small + ", flush.messages=1" + requests),
        checkout("checkout", LoadShape.CHECKOUT, CheckoutLoad.RATE, CheckoutLoad::steady, FLOOR),
        checkout(
            "checkout-each",
            CheckoutLoad.EACH,
            CheckoutLoad.EACH_RATE,
            CheckoutLoad::steady,
            FLOOR),
        // In a second run, the restarted node would still be compiling its code.
        checkout("checkout-kill", LoadShape.CHECKOUT, CheckoutLoad.RATE, CheckoutLoad::throughKill)
            .withMaxRuns(1),
        cluster("transactions-small", each(TransactionalOrders::small))
            .titled(orders + "one producer commits one order per partition in each transaction"),
        cluster("transactions-pipeline", each(TransactionalOrders::pipeline))
            .titled(
                orders
                    + "read-process-write with up to 5,000 orders and their offsets in each transaction"),
        cluster("replicated-hour", each(Replication::hour), NO_WARM_UP)
            .withMaxRuns(1)
            .titled(
                "three nodes, 6 partitions x 3 replicas, acks=all, idempotent: a Java producer as fast as"
                    + " it goes and a consumer, for an hour (a minute with --quick): elections of the quorum"
                    + " and of partitions, and what it cost"),
        cluster("regions", Nodes.THREE.apart(Replication.ROUND_TRIP), each(Replication::regions))
            .titled(
                "three brokers with a round trip of 120 ms, 1 partition x 3 replicas, acks=all:"
                    + " throughput of 4 Java producers with batches of 1 MB, then latency at 19 records/s"));
  }

  static List<RowSpec> links() {
    String rpo = "rpo_ms of a link with a round trip of 120 ms, at up to 200 ";
    return List.of(
        row("link-cpu", each(Copies::cpu), ALONE, BY_NAME, NO_WARM_UP)
            .withMaxRuns(3)
            .titled(
                "copy records of 1 KiB in 6 partitions to another cluster, by a link or by Kafka's MirrorMaker 2: CPU of all processes"),
        link("link-rpo", run -> Mirrors.rpo(run, false)).titled(rpo + "records/s"),
        link("link-rpo-txn", run -> Mirrors.rpo(run, true)).titled(rpo + "transactions/s"),
        link("link-distant", Copies::distant)
            .titled("copy one partition through a link with a round trip of 120 ms"),
        link("link-failover", Mirrors::failover)
            .titled(
                "fail over 1,000 partitions: from the request until each has acknowledged a write"),
        link("link-memory", Mirrors::memory)
            .titled(
                "a node with 10,000 mirrored partitions (1,000 with --quick), one record each"));
  }

  static List<RowSpec> failovers() {
    return List.of(
        failover("secure-failover-broker", Nodes.SECURED_LINKS, Fault.KILL, false),
        failover("secure-failover-controller", Nodes.SECURED_LINKS, Fault.KILL, true),
        failover("failover-broker", Nodes.THREE, Fault.KILL, false),
        failover("failover-controller", Nodes.THREE, Fault.KILL, true),
        failover("failover-rolling", Nodes.THREE, Fault.RESTART_ALL, false),
        failover("failover-frozen", Nodes.THREE, Fault.FREEZE, false),
        failover("failover-frozen-controller", Nodes.THREE, Fault.FREEZE, true),
        cluster("failover-loaded", each(Outages::loaded))
            .titled(
                "three nodes, 6 partitions x 3 replicas, a Java producer as fast as it goes, acks=all: a"
                    + " broker that is not the active controller gets SIGKILL; longest time between two"
                    + " acknowledgements of any partition"),
        // Few runs, because Millrace waits longer after each repeated failure of a disk.
        failover("disk-hanging", Nodes.THREE.withFaultyDisks(), Fault.HANGING_DISK, false)
            .withMaxRuns(3),
        failover("disk-full", Nodes.THREE.withFaultyDisks(), Fault.FULL_DISK, false).withMaxRuns(3),
        cluster(
                "disk-slow",
                Nodes.of(1, "log.dirs=${logs},${logs}-slow\n").withFaultyDisks(),
                Outages::slowDisk)
            .titled(
                "one node, two disks: 250 records/s to one, beside writes that take 100 ms on the other"));
  }

  static List<RowSpec> queuesAndTiers() {
    Nodes tiered = Tiering.nodes(1, false);
    String limit = ", fetch.max.bytes of 1 MiB";
    String copy = "copy segments of 32 MiB to a folder, ";
    String scan = "2,000 records/s of 100 B beside a scan of remote segments";
    String latency = ": from due to its arrival at the consumer";
    return List.of(
        cluster("queue-work", Nodes.ONE, new QueueLoad(16, 500, 4))
            .titled(
                "16 workers on one partition accept records of 100 B, up to 500 per fetch" + limit),
        cluster("queue-single", Nodes.ONE, new QueueLoad(16, 1, 0.5))
            .titled("16 workers on one partition accept one record per fetch" + limit),
        cluster("queue-waiting", Nodes.ONE, new QueueLoad(1_000, 500, 0))
            .titled("1,000 workers in 5 share groups wait for records" + limit),
        cluster("queue-failover", each(Outages::queue))
            .titled(
                "a Java share consumer, 100 records/s: the leader, which is not the active controller, gets SIGKILL"),
        cluster("ordered-keys", new OrderedLoad(1_000, 40, 50, 0), NO_WARM_UP)
            .titled("share.order=key on one partition: 1,000 keys, 40 workers, 50 ms a record"),
        cluster("ordered-poison", new OrderedLoad(1_000, 40, 50, 1), NO_WARM_UP)
            .titled("as ordered-keys, but 1 % of the records fail and wait for an hour"),
        cluster("ordered-single", new OrderedLoad(1, 4, 0, 0))
            .titled("share.order=key: one key, and 4 workers that accept at once"),
        cluster("ordered-restart", each(OrderedRestart::run), NO_WARM_UP)
            .withMaxRuns(1)
            .titled(
                "share.order=key: the longest pause of a key while three nodes restart in turn"),
        cluster("tier-plugin", Tiering.nodes(1, true), each(Tiering::upload))
            .titled(copy + "both with LocalTieredStorage"),
        cluster("tier-upload", tiered, each(Tiering::upload))
            .titled(copy + "Millrace with its own store"),
        cluster("tier-backlog", tiered, each(Tiering::backlog))
            .titled("read one remote partition from a folder that is not in the page cache"),
        cluster("tier-scan", tiered, Tiering.scan(Neighbours.UNPACED)).titled(scan + latency),
        cluster("tier-paced", tiered, Tiering.scan(Neighbours.READ_MEGABYTES_PER_SECOND))
            .titled(scan + " at " + Neighbours.READ_MEGABYTES_PER_SECOND + " MB/s" + latency),
        cluster("tier-replica", Tiering.nodes(3, false), each(Tiering::newReplica), NO_WARM_UP)
            .titled("a new replica of a remote partition, until it is in sync"),
        cluster("tier-catalog", tiered, new LargeCatalog(), NO_WARM_UP)
            .titled("start with 1,000,000 remote segments, until all are known; then idle"));
  }

  static List<RowSpec> metadata() {
    String start =
        "three nodes with 10,000 partitions x 3 replicas (1,000 with --quick), a record in each,"
            + " %s together and started together: until all are led (metadata complete), until all"
            + " replicas are in sync (time); CPU of the three nodes";
    return List.of(
        cluster("failover-metadata", each(Outages::metadata))
            .titled(
                "three nodes, the active controller has no partition and gets SIGKILL: longest time"
                    + " between two changes of a topic's settings"),
        cluster("failover-many", Outages::manyPartitions)
            .titled(
                "three nodes, one leads 2,000 partitions x 3 replicas (500 with --quick) and gets"
                    + " SIGKILL: until others lead all of them"),
        cluster("cluster-start", trial -> Starts.cluster(trial, true), NO_WARM_UP)
            .titled(start.formatted("stopped")),
        cluster("cluster-start-killed", trial -> Starts.cluster(trial, false), NO_WARM_UP)
            .titled(start.formatted("killed with SIGKILL")));
  }

  static List<RowSpec> sizing() {
    return SizingRow.all().map(row -> row.with(ALONE, SEQUENTIAL, BY_NAME, PRINTS_RUNS)).toList();
  }

  private static RowSpec cluster(String name, Row runner, Trait... traits) {
    return cluster(name, Nodes.THREE, runner, traits);
  }

  private static RowSpec cluster(String name, Nodes nodes, Row runner, Trait... traits) {
    return row(name, runner, traits).on(nodes).with(ALONE, SEQUENTIAL, BY_NAME, PRINTS_RUNS);
  }

  private static RowSpec checkout(
      String name,
      LoadShape shape,
      int rate,
      Function<CheckoutLoad, Runner> runner,
      Trait... traits) {
    return cluster(name, trial -> runner.apply(new CheckoutLoad(trial, shape, rate)), traits)
        .titled(
            "%s: %s x 3 replicas; %s orders/s"
                .formatted(WITHOUT_TLS, shape.description(), Counts.grouped(rate)));
  }

  private static RowSpec link(String name, Runner runner) {
    return row(name, Mirrors.exceptKafka(runner), ALONE, BY_NAME, NO_WARM_UP).withMaxRuns(3);
  }

  private static RowSpec fleet(
      String name, Nodes nodes, int rate, Function<FleetLoad, Runner> runner) {
    return cluster(
            name, nodes, trial -> runner.apply(new FleetLoad(trial)), FLOOR, BUSY_BETWEEN_RUNS)
        .titled(
            "%s: %s x 3 replicas; %s records/s unless stated"
                .formatted(
                    nodes == Nodes.TLS ? WITH_TLS : WITHOUT_TLS,
                    LoadShape.FLEET.description(),
                    Counts.grouped(rate)));
  }

  private static RowSpec keyed(String name, KeyedLoad load) {
    return cluster(name, load, FLOOR).titled(WITHOUT_TLS + ", " + load.description());
  }

  private static RowSpec rollingRestart(
      String name, Nodes nodes, int rate, Function<Trial, SteadyLoad> clients) {
    Row runner = trial -> new RollingRestart(clients.apply(trial), rate);
    return cluster("rolling-restart-" + name, nodes, runner, BUSY_BETWEEN_RUNS)
        .titled("three nodes restart in turn under the clients of " + name);
  }

  private static RowSpec failover(String name, Nodes nodes, Fault fault, boolean hitsController) {
    String victim =
        hitsController
            ? "the broker that is the active controller"
            : "a broker that is not the active controller";
    String event =
        switch (fault) {
          case KILL -> victim + " gets SIGKILL";
          case FREEZE -> victim + " gets SIGSTOP, later SIGCONT";
          case RESTART_ALL -> "all three nodes are restarted cleanly, one after the other";
          case HANGING_DISK -> victim + " has a disk that hangs in write, for up to 30 s";
          case FULL_DISK -> victim + " has a full disk, for up to 30 s";
        };
    return cluster(name, nodes, trial -> new Failover(trial, fault, hitsController))
        .titled(
            "three nodes"
                + (nodes == Nodes.SECURED_LINKS
                    ? " with mutual TLS and SCRAM between themselves"
                    : "")
                + ", 3 partitions x 3 replicas, 100 records/s each with acks=all: "
                + event
                + "; longest time between two acknowledgements of any partition");
  }
}
