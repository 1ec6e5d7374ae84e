package io.millrace.benchmark.publish;

import static io.millrace.benchmark.publish.Figure.headline;
import static io.millrace.benchmark.publish.Step.COMMON;
import static io.millrace.benchmark.publish.Step.FIXED;
import static io.millrace.benchmark.publish.Step.FULL;
import static io.millrace.benchmark.publish.Step.HIGHEST;
import static io.millrace.benchmark.report.Metric.CPU_MICROS_PER_RECORD;
import static io.millrace.benchmark.report.Metric.CPU_SECONDS_PER_GB;
import static io.millrace.benchmark.report.Metric.P50_MS;
import static io.millrace.benchmark.report.Metric.P99_MS;

import io.millrace.benchmark.batch.BatchLoad;
import io.millrace.benchmark.batch.Million;
import io.millrace.benchmark.broker.FloorBroker;
import io.millrace.benchmark.broker.KafkaBroker;
import io.millrace.benchmark.failover.Failover;
import io.millrace.benchmark.fleet.CheckoutLoad;
import io.millrace.benchmark.fleet.FleetLoad;
import io.millrace.benchmark.keyed.KeyedClients;
import io.millrace.benchmark.keyed.KeyedLoad;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.publish.PublishedRow.Fixed;
import io.millrace.benchmark.publish.PublishedRow.Paced;
import io.millrace.benchmark.replicated.TransactionalOrders;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.report.Report;
import io.millrace.benchmark.rolling.RollingRestart;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.Load;
import io.millrace.benchmark.row.Nodes;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import io.millrace.toolkit.load.client.LoadShape;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The published rows, in the order in which they run. A fault comes last on its cluster, because a
/// restarted node compiles its code again.
public final class PublishedRows {
  static final String MILLRACE = "millrace";

  static final List<String> BROKERS = List.of(MILLRACE, Report.CACHING, KafkaBroker.NAME);
  static final List<String> WITH_FLOOR =
      List.of(MILLRACE, Report.CACHING, KafkaBroker.NAME, FloorBroker.NAME);
  private static final List<String> DEFAULTS = List.of(MILLRACE, KafkaBroker.NAME);
  private static final List<String> WITHOUT_KAFKA = List.of(MILLRACE, Report.CACHING);

  private static final Nodes SLOW_DISKS = Nodes.THREE.withSlowDisks(2, 3_000);
  private static final String ON_SLOW_DISKS =
      "each node has an emulated disk with 2 ms a sync and 3,000 operations a second; one client ";

  /// So that the consumers of a broker that waits for its turn leave it idle.
  private static final int FLEET_FETCH_WAIT_MS = 10_000;

  private static final int RESTART_RATE = 250;

  public static final List<PublishedRow> ALL =
      List.of(
          new PublishedRow(
              "fleet",
              "1,400 clients, unbatched records of 1 KB",
              LoadShape.FLEET.description() + "; `fetch.max.wait.ms=" + FLEET_FETCH_WAIT_MS + "`",
              Nodes.THREE,
              WITH_FLOOR,
              fleet(Map.of()),
              680,
              60,
              figures(CPU_MICROS_PER_RECORD, true, true)),
          new PublishedRow(
              "fleet-synced",
              "the same, and Kafka syncs too (`flush.messages=1`)",
              "as `fleet`, but the topic has `flush.messages=1`, so Kafka syncs too",
              Nodes.THREE,
              DEFAULTS,
              fleet(Topic.DURABLE),
              110,
              5,
              figures(CPU_MICROS_PER_RECORD, true, false)),
          new PublishedRow(
              "checkout-each",
              "",
              CheckoutLoad.EACH.description(),
              Nodes.THREE,
              BROKERS,
              checkout(CheckoutLoad.EACH, CheckoutLoad.EACH_RATE),
              330,
              30,
              figures(CPU_MICROS_PER_RECORD, false, false)),
          new PublishedRow(
              "checkout",
              "",
              LoadShape.CHECKOUT.description(),
              Nodes.THREE,
              BROKERS,
              checkout(LoadShape.CHECKOUT, CheckoutLoad.RATE),
              220,
              10,
              figures(CPU_MICROS_PER_RECORD, false, true)),
          new PublishedRow(
              "million",
              "records of 100 B in batches of 1,000",
              "6 producers with acks=all and batches of 1,000 records of 100 B, 1 consumer, 6 partitions",
              Nodes.THREE,
              BROKERS,
              new Paced(Million.RATE, Million::paced),
              290,
              10,
              figures(CPU_SECONDS_PER_GB, true, true, Metric.DEVICE_BYTES_PER_REPLICA_BYTE)),
          new PublishedRow(
              "failover-broker",
              "pause of writes after a broker is killed; Kafka waits for a configurable timeout",
              "3 partitions get 100 records/s each with acks=all, and a broker that is not the active controller gets SIGKILL; the gap is the longest time between two acknowledgements of a partition",
              Nodes.THREE,
              BROKERS,
              new Fixed(3, trial -> new Failover(trial, Failover.Fault.KILL, false)),
              140,
              0,
              List.of(headline(FIXED, Metric.GAP_P50_MS))),
          new PublishedRow(
              "slow-write",
              "",
              ON_SLOW_DISKS
                  + "writes a record of 100 B with acks=all, and waits for the response before the next",
              SLOW_DISKS,
              WITHOUT_KAFKA,
              new Fixed(3, PublishedRows::loneWriter),
              60,
              8,
              List.of(Figure.of(FIXED, P50_MS), Figure.of(FIXED, Metric.REQUESTS_PER_SECOND))),
          new PublishedRow(
              "slow-commit",
              "",
              ON_SLOW_DISKS
                  + "commits transactions with a record in each of 3 partitions, one after another; the latency is that of `commitTransaction`, which also sends the records",
              SLOW_DISKS,
              WITHOUT_KAFKA,
              new Fixed(3, TransactionalOrders::latency),
              60,
              12,
              List.of(Figure.of(FIXED, P50_MS), Figure.of(FIXED, Metric.REQUESTS_PER_SECOND))),
          new PublishedRow(
              "production",
              "**TLS** on every connection, Java clients, keyed records of 1 KB",
              "TLS on every connection; 1 idempotent Java producer with acks=all and keyed records of 1,000 B, 2 consumer groups, 200 partitions",
              Nodes.TLS,
              BROKERS,
              new Paced(KeyedLoad.PRODUCTION.rate(), PublishedRows::production),
              470,
              45,
              figures(CPU_MICROS_PER_RECORD, true, false)),
          new PublishedRow(
              "node-restart",
              "",
              "the clients of `production` at %d records/s, while a node that is not the active controller is stopped and started, until it leads its partitions again"
                  .formatted(RESTART_RATE),
              Nodes.TLS,
              DEFAULTS,
              new Fixed(1, PublishedRows::restart),
              270,
              0,
              List.of(
                  Figure.of(FIXED, P99_MS),
                  Figure.of(FIXED, Metric.UNDISTURBED_P99_MS),
                  Figure.of(FIXED, Metric.WORST_P99_MS))));

  private PublishedRows() {}

  /// The figures of a paced row.
  private static List<Figure> figures(
      Metric cpu, boolean isHeadline, boolean hasFullRate, Metric... more) {
    List<Figure> figures = new ArrayList<>();
    figures.add(new Figure(COMMON, P99_MS, isHeadline));
    figures.add(Figure.of(COMMON, cpu));
    figures.add(Figure.of(COMMON, Metric.IDLE_CORES));
    List.of(more).forEach(metric -> figures.add(Figure.of(COMMON, metric)));
    if (hasFullRate) {
      List.of(P99_MS, cpu, Metric.IDLE_CORES)
          .forEach(metric -> figures.add(Figure.of(FULL, metric)));
    }
    figures.add(new Figure(HIGHEST, Metric.RECORDS_PER_SECOND, isHeadline));
    return List.copyOf(figures);
  }

  private static Paced fleet(Map<String, String> settings) {
    return new Paced(
        FleetLoad.RATE,
        trial -> {
          trial.use(trial.client().with("fetch.max.wait.ms", FLEET_FETCH_WAIT_MS));
          return new FleetLoad(trial, LoadShape.FLEET, trial.cluster().size(), settings);
        });
  }

  private static Paced checkout(LoadShape shape, int rate) {
    return new Paced(rate, trial -> new CheckoutLoad(trial, shape, rate));
  }

  private static KeyedClients production(Trial trial) {
    return new KeyedClients(trial, KeyedLoad.PRODUCTION);
  }

  private static Runner restart(Trial trial) {
    KeyedClients clients = production(trial);
    // The first write to a partition is slower.
    var _ = clients.measure(2 * RESTART_RATE, trial.scale().seconds());
    return run -> RollingRestart.ofOneNode(run, clients, RESTART_RATE);
  }

  private static Runner loneWriter(Trial trial) throws IOException {
    Load opened = BatchLoad.wide(1, Map.of()).open(trial);
    Figures figures = Figures.LATENCY.and(Metric.REQUESTS_PER_SECOND);
    var load =
        new Load(Limit.seconds(trial.scale().seconds()), opened.step(), figures, opened.check());
    return run -> load.check().apply(load.measure(run));
  }
}
