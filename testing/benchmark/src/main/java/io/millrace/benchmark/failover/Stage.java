package io.millrace.benchmark.failover;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.FaultyDisk;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.Waits;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// What goes on in a cluster of three nodes: a topic with a partition led by each, and a producer a
/// partition that no blow stops. Lives from blow to blow.
final class Stage implements AutoCloseable {
  private static final int NODES = ClusterRow.NODES;
  private static final String TOPIC = "failover";

  /// How long everything is left alone before a blow, and after it before it is undone.
  private static final Duration CALM = Duration.ofMillis(1_500);

  private final BrokerCluster cluster;
  private final Topology topology;
  private final List<AckBook> books = new ArrayList<>();
  private final List<SteadyProducer> producers = new ArrayList<>();
  private final PartitionReader reader;
  private final Chronicle chronicle = new Chronicle();
  private int blows;

  Stage(BrokerCluster cluster) {
    this.cluster = cluster;
    this.topology = new Topology(cluster.bootstrap(), TOPIC);
    for (int i = 0; i < NODES; i++) {
      books.add(new AckBook(i, System.nanoTime()));
    }
    this.reader = new PartitionReader(cluster.bootstrap(), TOPIC, books);
  }

  /// Waits for the nodes and starts the producers.
  void open() {
    topology.awaitNodes(NODES);
    topology.createTopic(NODES);
    awaitWhole();
    for (int i = 0; i < NODES; i++) {
      producers.add(new SteadyProducer(cluster.bootstrap(), TOPIC, i, books.get(i)));
    }
    awaitAcknowledgements();
  }

  /// Every replica in sync, every partition at its first replica, producers served; then calm.
  void makeWhole() {
    producers.forEach(SteadyProducer::resume);
    awaitWhole();
    topology.electPreferred();
    topology.awaitEach("preferred leaders", state -> state.leader() > 0);
    awaitAcknowledgements();
    Waits.sleep(CALM);
  }

  /// Leaves the machine to another cluster until [#makeWhole].
  void rest() {
    producers.forEach(SteadyProducer::rest);
  }

  /// Deals the blow and makes everything whole again.
  ///
  /// @return the longest gap of each partition
  List<AckBook.Gap> suffer(Blow blow) throws IOException {
    int controller = topology.activeController();
    // Turn by turn each of the others.
    int other = (controller + blows++ % (NODES - 1)) % NODES + 1;
    chronicle.clear();
    books.forEach(AckBook::forgetGaps);
    return switch (blow) {
      case BROKER -> kill(other);
      case CONTROLLER -> kill(controller);
      case FROZEN -> freeze(other);
      case FROZEN_CONTROLLER -> freeze(controller);
      case ROLLING -> restartAll();
    };
  }

  private List<AckBook.Gap> kill(int id) throws IOException {
    note(id, "is killed");
    cluster.node(id).kill();
    awaitWithout(id);
    List<AckBook.Gap> gaps = gaps();
    cluster.node(id).start();
    awaitWhole();
    return gaps;
  }

  private List<AckBook.Gap> freeze(int id) throws IOException {
    note(id, "is frozen");
    cluster.node(id).freeze();
    try {
      awaitWithout(id);
      return gaps();
    } finally {
      cluster.node(id).thaw();
      awaitWhole();
    }
  }

  /// Injects a fault into the disk of a broker that is not the active controller.
  ///
  /// @return the longest gap, which ends at `limit` if no other broker takes over
  long diskGapMs(FaultyDisk disk, String fault, Duration limit) throws IOException {
    int id = (topology.activeController() + blows++ % (NODES - 1)) % NODES + 1;
    BrokerUnderTest node = cluster.node(id);
    books.forEach(AckBook::forgetGaps);
    disk.inject(fault, Duration.ZERO, node.logDirectory());
    long deadline = System.nanoTime() + limit.toNanos();
    try {
      Waits.sleep(CALM);
      long since = System.nanoTime();
      Topology.awaitTrue(
          "writes to resume",
          () ->
              System.nanoTime() - deadline > 0
                  || books.stream().allMatch(book -> book.hasAcknowledgedSince(since)));
      return gaps().stream().mapToLong(AckBook.Gap::ms).max().orElseThrow();
    } finally {
      disk.repair();
      node.ensureRunning(); // Kafka exits when its only disk is full.
      awaitWhole();
    }
  }

  private List<AckBook.Gap> restartAll() throws IOException {
    for (int id = 1; id <= NODES; id++) {
      BrokerUnderTest node = cluster.node(id);
      note(id, "stops");
      node.stop();
      note(id, "has ended and starts");
      node.start();
      note(id, "answers");
      awaitWhole();
      note(id, "is in sync");
    }
    awaitAcknowledgements();
    return gaps();
  }

  private List<AckBook.Gap> gaps() {
    long now = System.nanoTime();
    return books.stream().map(book -> book.longestGap(now)).toList();
  }

  /// What was done to the nodes shortly before and during a gap of the last blow.
  String around(AckBook.Gap gap) {
    return chronicle.around(gap);
  }

  private void note(int id, String what) {
    chronicle.note(System.nanoTime(), "node " + id + " " + what);
  }

  /// Until others lead everything and acknowledge again, and then for some calm time.
  private void awaitWithout(int id) {
    topology.awaitEach(
        "the others to take over from node " + id,
        state -> state.leader() > 0 && state.leader() != id && !state.isr().contains(id));
    awaitAcknowledgements();
    Waits.sleep(CALM);
  }

  private void awaitWhole() {
    topology.awaitEach(
        "all replicas in sync", state -> state.leader() > 0 && state.isr().size() == NODES);
  }

  private void awaitAcknowledgements() {
    long now = System.nanoTime();
    Topology.await(
        "acknowledgements of every partition",
        () -> {
          mustNotHaveFailed();
          return books.stream().allMatch(book -> book.hasAcknowledgedSince(now));
        });
  }

  private void mustNotHaveFailed() {
    for (SteadyProducer producer : producers) {
      Exception failure = producer.failure();
      if (failure != null) {
        throw new LoadException("a record was refused for good", failure);
      }
    }
  }

  /// Fails where a record that is acknowledged by now is missing, or any is stored twice.
  String check() {
    List<BitSet> acknowledged = books.stream().map(AckBook::acknowledged).toList();
    reader.readAcknowledged();
    for (int i = 0; i < NODES; i++) {
      books.get(i).mustHoldAll(acknowledged.get(i));
    }
    return "%,d records read back so far"
        .formatted(books.stream().mapToLong(AckBook::readRecords).sum());
  }

  List<Long> pids() {
    return cluster.pids();
  }

  @Override
  public void close() {
    producers.forEach(SteadyProducer::close);
    reader.close();
    topology.close();
  }
}
