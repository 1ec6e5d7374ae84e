package io.millrace.simulation;

import static io.millrace.simulation.link.LinkedClusters.MS;

import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.linking.atomicity.CutStore;
import io.millrace.linking.cut.CutSnapshot;
import io.millrace.runtime.Entropy;
import io.millrace.runtime.virtual.VirtualWorld;
import io.millrace.simulation.audit.link.GroupsSkipNothing;
import io.millrace.simulation.audit.link.KeptOrReported;
import io.millrace.simulation.audit.link.LinkLedger;
import io.millrace.simulation.audit.link.MirrorIsPrefix;
import io.millrace.simulation.audit.link.OneClusterWrites;
import io.millrace.simulation.audit.link.TransactionsStayWhole;
import io.millrace.simulation.client.link.Application;
import io.millrace.simulation.client.link.Copier;
import io.millrace.simulation.client.link.IdempotentWriter;
import io.millrace.simulation.client.link.PlainConsumer;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.link.Applications;
import io.millrace.simulation.link.LinkFaults;
import io.millrace.simulation.link.LinkOperator;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import io.millrace.simulation.rewrite.CoverageMark;
import io.millrace.simulation.rewrite.CoverageMarks;
import io.millrace.simulation.scenario.Scenario;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.RecordBatch;

/// Two linked clusters exchange roles under load and faults, by reversal or by failover and
/// healing. A third cluster, if any, is the witness of a lease. All records are accounted for after
/// each switch.
final class LinkRun {

  private static final String LINK = "orders-link";
  private static final int SECONDS_PER_SWITCH = 15;
  private static final int LEASE_MS = 3_000;
  private static final List<TopicPartition> PARTITIONS =
      IntStream.rangeClosed(0, Application.OUTPUT)
          .mapToObj(index -> new TopicPartition(Application.TOPIC, index))
          .toList();

  private final Scenario scenario;
  private final LinkedClusters clusters;
  private final RandomGenerator random;
  private final LinkFaults faults;
  private final LinkOperator operator;
  private final LinkLedger ledger = new LinkLedger();
  private final Set<Integer> failedOver = new TreeSet<>();
  private final Map<String, Long> figures = new TreeMap<>();
  private boolean copiesAreExact = true;

  private LinkRun(long seed, Scenario scenario) {
    this.scenario = scenario;
    Scenario plain = scenario.withWorkloads(Set.of()).withFaults(Set.of());
    clusters =
        new LinkedClusters(
            seed,
            plain,
            _ -> Map.of(),
            List.of("east", "west", "north").subList(0, scenario.clusters()));
    Entropy entropy = clusters.world.node(SimulatedCluster.CLIENTS).entropy();
    random = entropy.stream("switches");
    faults = new LinkFaults(clusters, scenario, entropy.stream("faults"));
    operator = new LinkOperator(clusters, LINK);
  }

  static RunReport run(long seed, Scenario scenario) {
    CoverageMarks.begin();
    LinkRun run = new LinkRun(seed, scenario);
    Throwable failure = null;
    try {
      run.run();
    } catch (AssertionError | RuntimeException e) {
      failure = e;
    }
    VirtualWorld world = run.clusters.world;
    return new RunReport(
        seed,
        scenario.toString(),
        failure,
        world.trace().hash(),
        world.trace().entries(),
        world.nanos(),
        run.ledger.writeCount(),
        run.ledger.sentRecords(),
        run.ledger.acknowledgedRecords(),
        run.ledger.consumedRecords(),
        run.faults.injected,
        run.faults.scheduled(),
        run.figures,
        CoverageMarks.reached().stream().map(CoverageMark::toString).toList(),
        run.clusters.timeline.lines());
  }

  private void run() {
    List<Site> sites = clusters.start().sites();
    clusters.roundTrip(sites.get(0), sites.get(1), List.of(30, 80, 120).get(random.nextInt(3)));
    sites.get(0).createTopic(Application.TOPIC, PARTITIONS.size(), Map.of());
    LinkSpec spec = LinkSpec.of(LINK, "east", List.of(Application.TOPIC));
    operator.create(sites.get(1), sites.size() > 2 ? spec.withLease("north", LEASE_MS) : spec);
    for (int generation = 0; generation * SECONDS_PER_SWITCH < scenario.seconds(); generation++) {
      switchRoles(sites.get(generation % 2), sites.get(1 - generation % 2), generation);
    }
  }

  private void switchRoles(Site from, Site to, int generation) {
    Applications leaving = load(from, to, generation);
    Applications arriving = new Applications(clusters, to, ledger, generation + 1);
    arriving.startProducers();
    boolean planned = random.nextInt(3) == 0;
    if (!planned) {
      failedOver.add(generation);
      if (random.nextInt(5) > 0) {
        faults.isolateGradually(from, to);
      }
    }
    List<List<String>> readFromMirror = PARTITIONS.stream().map(to::values).toList();
    faults.maybeWithin(random.nextBoolean() ? 60 : 600);
    operator.execute(to, planned ? LinkOperations.REVERSE : LinkOperations.FAILOVER);
    operator.awaitWritable(to);
    Predicate<String> covered = planned ? _ -> true : coveredByCut(to);
    arriving.startConsumers();
    faults.maybeWithin(500);
    arriving.awaitWrites();

    clusters.heal();
    faults.maybeWithin(2_000);
    operator.await(from, "refuses writes", status -> !status.state().acceptsWrites());
    leaving.kill();
    operator.await(from, "mirrors", status -> status.state() == LinkState.MIRRORING);
    faults.maybeWithin(500);
    clusters.await("the faults end", faults::areOver);
    arriving.drain();

    List<String> reported = operator.savedValues(operator.awaitReport(to));
    List<List<String>> kept = PARTITIONS.stream().map(to::values).toList();
    for (TopicPartition partition : PARTITIONS) {
      clusters.await(
          partition + " is equal in both clusters",
          () -> from.batches(partition).equals(to.batches(partition)));
      if (covered.test("new-client")) {
        MirrorIsPrefix.check(
            partition, readFromMirror.get(partition.partition()), kept.get(partition.partition()));
      }
    }
    checkRecords(generation, kept, reported, covered);
    figures.merge(planned ? "reversals" : "failovers", 1L, Long::sum);
  }

  private Applications load(Site primary, Site mirror, int generation) {
    if (random.nextInt(4) > 0) {
      operator.awaitWholeTransactions(mirror);
    }
    Applications applications = new Applications(clusters, primary, ledger, generation);
    applications.startProducers();
    applications.startConsumers();
    applications.awaitWrites();
    faults.maybeWithin(1_000);
    clusters.world.runFor(random.nextLong(1_000, 2_500) * MS);
    for (TopicPartition partition : PARTITIONS) {
      List<RecordBatch> mirrored = mirror.batches(partition);
      // A new leader's high watermark can be behind for a moment.
      long end = mirrored.isEmpty() ? 0 : mirrored.getLast().nextOffset();
      clusters.await(
          "the source is ahead", () -> primary.leaderReplica(partition).highWatermark() >= end);
      MirrorIsPrefix.check(partition, mirrored, primary.batches(partition));
    }
    return applications;
  }

  /// The producers whose transactions the failover has promised to keep whole.
  private Predicate<String> coveredByCut(Site site) {
    CutSnapshot cut = CutStore.load(Objects.requireNonNull(site.cluster.image()), LINK);
    CutSnapshot.Guarantee guarantee = cut.guarantee();
    clusters.timeline.tell(site.name, guarantee.toString());
    boolean established =
        cut.partitions().keySet().containsAll(PARTITIONS)
            && guarantee.established()
            && guarantee.untrackedTopics().isEmpty();
    figures.merge(
        "failovers with whole transactions",
        established && guarantee.uncoveredIds().isEmpty() ? 1L : 0L,
        Long::sum);
    return producer ->
        established
            && !producer.equals(IdempotentWriter.NAME)
            && !guarantee.uncoveredIds().contains(producer);
  }

  private void checkRecords(
      int generation, List<List<String>> kept, List<String> reported, Predicate<String> covered) {
    List<String> all = kept.stream().flatMap(List::stream).toList();
    TransactionsStayWhole.check(ledger, generation, new TreeSet<>(all), covered);
    KeptOrReported.check(ledger, all, new TreeSet<>(reported), failedOver);
    GroupsSkipNothing.checkConsumed(ledger, kept.get(PlainConsumer.PARTITION));
    copiesAreExact &= covered.test(Copier.NAME);
    if (copiesAreExact) {
      GroupsSkipNothing.checkCopies(kept.getFirst(), kept.get(Application.OUTPUT));
    }
    if (!failedOver.contains(generation) || scenario.clusters() > 2) {
      OneClusterWrites.check(ledger, generation);
    }
    figures.put("reported records", (long) reported.size());
  }
}
