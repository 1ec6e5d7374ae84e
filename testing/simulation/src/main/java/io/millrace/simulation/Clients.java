package io.millrace.simulation;

import io.millrace.runtime.World;
import io.millrace.simulation.audit.Ledger;
import io.millrace.simulation.audit.quota.NobodyStarves;
import io.millrace.simulation.client.SignIn;
import io.millrace.simulation.client.SimulatedClient;
import io.millrace.simulation.client.admin.AdminClient;
import io.millrace.simulation.client.admin.QuotaClient;
import io.millrace.simulation.client.admin.RecordDeleter;
import io.millrace.simulation.client.admin.SettingsClient;
import io.millrace.simulation.client.admin.TopicSetUp;
import io.millrace.simulation.client.group.ConsumerGroup;
import io.millrace.simulation.client.hostile.HostileClient;
import io.millrace.simulation.client.producer.ProducerClient;
import io.millrace.simulation.client.producer.ProducerSettings;
import io.millrace.simulation.client.reader.MisinformedClient;
import io.millrace.simulation.client.reader.ReaderClient;
import io.millrace.simulation.client.rights.MemberSetUp;
import io.millrace.simulation.client.rights.RightsClients;
import io.millrace.simulation.client.transaction.Transfers;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Workload;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.IsolationLevel;

/// The clients of a run, all on one machine.
final class Clients {

  private static final String TOPIC = "orders";
  private static final int PARTITIONS = 4;
  private static final String TRANSFERS = "transfers";
  private static final String COPIES = "copies";
  private static final int TRANSFER_PARTITIONS = 3;

  private final World world;
  private final SimulatedCluster cluster;

  /// Listeners where everybody may do everything.
  private final List<String> open;

  /// Listeners of the usual clients.
  private final List<String> bootstrap;

  private final Ledger ledger;
  private final NobodyStarves quotas;
  private final BooleanSupplier mayBeCorrupt;
  private final List<SimulatedClient> clients = new ArrayList<>();
  private final List<ProducerClient> producers = new ArrayList<>();
  private final List<ReaderClient> readers = new ArrayList<>();
  private final List<AdminClient> admins = new ArrayList<>();
  private final List<SettingsClient> setters = new ArrayList<>();
  private final List<QuotaClient> limiters = new ArrayList<>();
  private final List<ConsumerGroup> groups = new ArrayList<>();
  private final List<Transfers> transfers = new ArrayList<>();
  private final List<MemberSetUp> members = new ArrayList<>();
  private final List<RightsClients> guests = new ArrayList<>();
  private final List<TopicSetUp> topics = new ArrayList<>();

  /// @param mayBeCorrupt whether readers may be sent what has a wrong checksum
  Clients(
      World world,
      SimulatedCluster cluster,
      Scenario scenario,
      Ledger ledger,
      NobodyStarves quotas,
      BooleanSupplier mayBeCorrupt) {
    this.mayBeCorrupt = mayBeCorrupt;
    this.world = world;
    this.cluster = cluster;
    this.open = cluster.bootstrap();
    this.bootstrap = scenario.hasRights() ? cluster.signInListeners() : open;
    this.ledger = ledger;
    this.quotas = quotas;
    // In a large cluster, every broker leads a partition.
    int partitions = scenario.nodes() > scenario.voters() ? scenario.nodes() : PARTITIONS;
    topics.add(new TopicSetUp(world, open, TOPIC, partitions, scenario.replicas()));
    for (Workload workload : scenario.workloads()) {
      add(workload, scenario);
    }
  }

  private void add(Workload workload, Scenario scenario) {
    switch (workload) {
      case IDEMPOTENT -> {
        producer("once-a", ProducerSettings.exactlyOnce());
        producer("once-b", ProducerSettings.exactlyOnce());
      }
      case AT_LEAST_ONCE -> producer("repeating", ProducerSettings.repeating());
      case UNSAFE -> {
        producer("leader-only", ProducerSettings.leaderOnly());
        producer("unanswered", ProducerSettings.unanswered());
      }
      case READER -> {
        addReader("reader");
        clients.add(new MisinformedClient(world, bootstrap, TOPIC, ledger));
      }
      case CLASSIC_GROUP -> group("classic", ConsumerGroup.Protocol.CLASSIC);
      case CONSUMER_GROUP -> group("consumer", ConsumerGroup.Protocol.CONSUMER);
      case ADMIN -> {
        AdminClient admin =
            new AdminClient(world, bootstrap, TOPIC, scenario.nodes(), scenario.replicas());
        admins.add(admin);
        clients.add(admin);
        SettingsClient settings = new SettingsClient(world, bootstrap);
        setters.add(settings);
        clients.add(settings);
      }
      case DELETE_RECORDS -> {
        clients.add(new RecordDeleter(world, bootstrap, TOPIC, ledger));
      }
      case TIERED -> {} // Its clients need the store, and join later.
      case QUEUE -> {} // Its clients inspect the nodes, and join later.
      case MIXED, OPERATOR, BACKGROUND -> {} // The program lists their clients.
      case TRANSACTIONS -> transfers(scenario);
      case HOSTILE -> {
        topics.add(
            new TopicSetUp(world, open, HostileClient.TOPIC, PARTITIONS, scenario.replicas()));
        clients.add(new HostileClient(world, open));
      }
      case STRANGER -> {
        members.add(new MemberSetUp(world, open, cluster.rightsOf(SignIn.MEMBER)));
        topics.add(new TopicSetUp(world, open, RightsClients.LENT, 1, scenario.replicas()));
        RightsClients added =
            new RightsClients(
                world,
                open,
                cluster.signInListeners(),
                TOPIC,
                cluster.rightsOf(RightsClients.VISITOR));
        guests.add(added);
        clients.add(added);
      }
      case QUOTAS -> {
        producer("limited-writer", ProducerSettings.exactlyOnce());
        addReader("limited-reader");
        QuotaClient limiter =
            new QuotaClient(world, open, List.of("limited-writer", "limited-reader"), quotas);
        limiters.add(limiter);
        clients.add(limiter);
      }
    }
  }

  private void addReader(String name) {
    ReaderClient reader = reader(name);
    readers.add(reader);
    clients.add(reader);
  }

  /// They have topics of their own, since all else here is read and judged without transactions.
  private void transfers(Scenario scenario) {
    for (String topic : List.of(TRANSFERS, COPIES)) {
      topics.add(new TopicSetUp(world, open, topic, TRANSFER_PARTITIONS, scenario.replicas()));
    }
    Transfers added =
        new Transfers(world, bootstrap, TRANSFERS, COPIES, ledger.acts(), mayBeCorrupt);
    transfers.add(added);
    clients.add(added);
  }

  private void producer(String name, ProducerSettings settings) {
    ProducerClient producer = new ProducerClient(world, bootstrap, name, TOPIC, settings, ledger);
    producers.add(producer);
    clients.add(producer);
  }

  private void group(String name, ConsumerGroup.Protocol protocol) {
    groups.add(
        new ConsumerGroup(
            world, bootstrap, name, protocol, TOPIC, ledger, mayBeCorrupt, isolation(name)));
  }

  private ReaderClient reader(String name) {
    return new ReaderClient(world, bootstrap, name, TOPIC, ledger, mayBeCorrupt, isolation(name));
  }

  /// Half of the readers and groups read committed transactions only; the auditor reads all.
  private IsolationLevel isolation(String name) {
    return name.equals(Ledger.AUDITOR) || world.entropy().stream("isolation " + name).nextBoolean()
        ? IsolationLevel.READ_UNCOMMITTED
        : IsolationLevel.READ_COMMITTED;
  }

  void join(List<SimulatedClient> more) {
    clients.addAll(more);
  }

  ReaderClient auditor() {
    return reader(Ledger.AUDITOR);
  }

  void setUp() {
    topics.forEach(TopicSetUp::start);
    members.forEach(MemberSetUp::start);
  }

  boolean isSetUp() {
    return topics.stream().allMatch(TopicSetUp::isDone)
        && members.stream().allMatch(MemberSetUp::isDone);
  }

  void start() {
    clients.forEach(SimulatedClient::start);
    groups.forEach(SimulatedClient::start);
  }

  /// The faults are over.
  ///
  /// @param clocksApartNanos how far the nodes' wall clocks were apart
  void onHealed(long clocksApartNanos) {
    transfers.forEach(one -> one.onHealed(clocksApartNanos));
  }

  void stop() {
    clients.forEach(SimulatedClient::stop);
  }

  /// Whether nothing is left to do. Groups are stopped once all that they shall read is there.
  boolean areIdle() {
    if (!clients.stream().allMatch(SimulatedClient::isIdle)) {
      return false;
    }
    groups.forEach(SimulatedClient::stop);
    return groups.stream().allMatch(SimulatedClient::isIdle);
  }

  long requests() {
    return clients.stream().mapToLong(SimulatedClient::requests).sum()
        + groups.stream().mapToLong(SimulatedClient::requests).sum();
  }

  long produceRequests() {
    return producers.stream().mapToLong(SimulatedClient::requests).sum();
  }

  /// Fetch requests only: no heartbeats, no commits.
  long fetchRequests() {
    return readers.stream().mapToLong(SimulatedClient::requests).sum()
        + groups.stream().mapToLong(ConsumerGroup::fetches).sum();
  }

  /// What else was reached, by name.
  Map<String, Long> figures() {
    Map<String, Long> figures = new LinkedHashMap<>();
    figures.put("changes", admins.stream().mapToLong(AdminClient::changes).sum());
    figures.put("settings", setters.stream().mapToLong(SettingsClient::changes).sum());
    figures.put("quotas", limiters.stream().mapToLong(QuotaClient::changes).sum());
    figures.put("throttles", quotas.waits());
    figures.put("deletions", ledger.deletions().acknowledged());
    figures.put("commits", groups.stream().mapToLong(ConsumerGroup::commits).sum());
    figures.put("generations", groups.stream().mapToLong(ConsumerGroup::generations).sum());
    figures.put("transactions", transfers.stream().mapToLong(Transfers::committed).sum());
    figures.put("deserted", transfers.stream().mapToLong(Transfers::deserted).sum());
    guests.forEach(one -> figures.putAll(one.figures()));
    return figures;
  }

  /// Whether every transaction has ended, and what they committed was read.
  boolean transactionsAreThrough() {
    return transfers.stream().allMatch(Transfers::isReadToTheEnd);
  }

  boolean groupsAreThrough() {
    return groups.stream().allMatch(ConsumerGroup::isThrough);
  }

  /// Judges what can only be judged when the auditor has read everything.
  void check() {
    groups.forEach(ConsumerGroup::check);
    transfers.forEach(Transfers::check);
  }

  @Override
  public String toString() {
    return clients + " " + groups;
  }
}
