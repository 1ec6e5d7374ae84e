package io.millrace.simulation.client.transaction;

import io.millrace.runtime.Clock;
import io.millrace.runtime.World;
import io.millrace.simulation.audit.Acts;
import io.millrace.simulation.audit.GroupLedger;
import io.millrace.simulation.audit.NothingInvented;
import io.millrace.simulation.audit.transaction.CopiedOnce;
import io.millrace.simulation.audit.transaction.IsolationHolds;
import io.millrace.simulation.audit.transaction.NoHangingTransaction;
import io.millrace.simulation.audit.transaction.TransactionLedger;
import io.millrace.simulation.audit.transaction.Transferred;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.CoordinatorLink;
import io.millrace.simulation.client.SimulatedClient;
import io.millrace.simulation.client.group.ConsumerGroup;
import io.millrace.simulation.client.group.GroupOffsets;
import io.millrace.simulation.client.group.MemberWork;
import io.millrace.simulation.client.producer.PlainProducer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/// Applications that write into the same partitions, some in transactions and one without; a group
/// whose members copy what is committed to a second topic; and readers of both topics. Where one
/// leaves a transaction open, the others' records wait behind it.
public final class Transfers implements SimulatedClient {

  /// For a coordinator that looks once in a second, and writes what it has decided.
  private static final long ABORT_NANOS = 10_000_000_000L;

  private static final List<String> NUMBERED = List.of("transfers-a", "transfers-b", "transfers-c");
  private static final List<String> COPIERS = List.of("copier-a", "copier-b");
  private static final String GROUP = "copiers";

  private final World world;
  private final List<String> bootstrap;
  private final String topic;
  private final BooleanSupplier damageAllowed;
  private final Clock clock;
  private final NoHangingTransaction hanging = new NoHangingTransaction();
  private final IsolationHolds isolation = new IsolationHolds();
  private final CopiedOnce copies = new CopiedOnce();
  private final GroupLedger group;
  private final ConsumerGroup.Protocol protocol;
  private final Map<String, TransactionLedger> ledgers = new LinkedHashMap<>();
  private final List<TransactionalApplication> applications = new ArrayList<>();

  /// Whoever writes to the first topic.
  private final List<SimulatedClient> writers = new ArrayList<>();

  /// All who are started and stopped.
  private final List<SimulatedClient> clients = new ArrayList<>();

  private final List<TransferReader> readers = new ArrayList<>();
  private final TransferReader originals;
  private boolean written;
  private boolean copied;

  /// @param topic nobody else writes there
  /// @param copyTopic likewise, with as many partitions
  /// @param acts takes what the group commits
  /// @param damageAllowed whether readers may be sent what has a wrong checksum
  public Transfers(
      World world,
      List<String> bootstrap,
      String topic,
      String copyTopic,
      Acts acts,
      BooleanSupplier damageAllowed) {
    this.world = world;
    this.bootstrap = bootstrap;
    this.topic = topic;
    this.damageAllowed = damageAllowed;
    this.clock = world.clock();
    this.group = new GroupLedger(GROUP, acts);
    this.protocol =
        world.entropy().stream(GROUP).nextBoolean()
            ? ConsumerGroup.Protocol.CLASSIC
            : ConsumerGroup.Protocol.CONSUMER;
    for (String name : NUMBERED) {
      writers.add(application(name, topic, numbered(name)));
    }
    writers.add(new PlainProducer(world, bootstrap, "plain", topic, ledger("plain")));
    clients.addAll(writers);
    for (String name : COPIERS) {
      clients.add(application(name, copyTopic, this::copier));
    }
    this.originals = reader(topic, IsolationLevel.READ_COMMITTED);
    reader(copyTopic, IsolationLevel.READ_COMMITTED);
    reader(topic, IsolationLevel.READ_UNCOMMITTED);
    reader(copyTopic, IsolationLevel.READ_UNCOMMITTED);
  }

  private TransactionLedger ledger(String application) {
    return ledgers.computeIfAbsent(application, TransactionLedger::new);
  }

  private TransactionalApplication application(
      String name, String to, TransactionalApplication.Code code) {
    TransactionalApplication made =
        new TransactionalApplication(world, bootstrap, name, to, ledger(name), code);
    applications.add(made);
    return made;
  }

  private TransactionalApplication.Code numbered(String name) {
    return (cluster, producer, stopped) ->
        new NumberedTransactions(
            cluster,
            producer,
            new GroupOffsets(cluster, new CoordinatorLink(cluster, name), name, topic),
            topic,
            ledger(name),
            stopped);
  }

  private TransactionalApplication.Program copier(
      ClusterClient cluster, TransactionalProducer producer, BooleanSupplier stopped) {
    CoordinatorLink coordinator = new CoordinatorLink(cluster, GROUP);
    MemberWork work =
        new CopyingWork(
            cluster,
            new GroupOffsets(cluster, coordinator, GROUP, topic),
            producer,
            new IsolatedFetch(cluster, IsolationLevel.READ_COMMITTED, damageAllowed),
            group,
            this::onCopying);
    return new CopyingMember(
        cluster, protocol.member(cluster, coordinator, GROUP, topic, work, group), topic);
  }

  private TransferReader reader(String of, IsolationLevel level) {
    TransferReader made =
        new TransferReader(
            world,
            bootstrap,
            of,
            level,
            level == IsolationLevel.READ_COMMITTED ? this::onCommitted : this::onAll,
            damageAllowed);
    readers.add(made);
    return made;
  }

  // ---- what is read ----

  private void onAll(Poll poll) {
    poll.all()
        .forEach(batch ->
            isolation.logged(
                poll.partition(), batch, batch.isControlBatch() && Poll.isCommit(batch)));
  }

  private void onCommitted(Poll poll) {
    hanging.told(
        poll.partition(),
        poll.data().lastStableOffset(),
        poll.data().highWatermark(),
        clock.nanos());
    for (Poll.Read one : poll.committed()) {
      judge(poll.partition(), one);
      isolation.read(poll.partition(), one.offset(), one.record());
      if (poll.partition().topic().equals(topic)) {
        copies.original(poll.partition().partition(), one.offset(), one.record());
      } else {
        copies.copy(poll.partition().partition(), one.offset(), one.record());
      }
    }
  }

  private void onCopying(TopicPartition partition, Poll.Read original, Transferred copy) {
    judge(partition, original);
    copies.copying(partition.partition(), original.offset(), original.record(), copy);
  }

  private void judge(TopicPartition partition, Poll.Read one) {
    TransactionLedger ledger = ledgers.get(one.record().producer());
    if (ledger == null) {
      throw NothingInvented.unknown(one.record() + " at " + one.offset() + " of " + partition);
    }
    ledger.read(partition, one.offset(), one.record());
  }

  // ---- its life ----

  @Override
  public void start() {
    clients.forEach(SimulatedClient::start);
    readers.forEach(TransferReader::start);
  }

  /// The faults are over: from now on no transaction may hang.
  ///
  /// @param clocksApartNanos by how much coordinators may be mistaken in the time
  public void onHealed(long clocksApartNanos) {
    hanging.judgeFromNowOn(
        TransactionalProducer.TRANSACTION_TIMEOUT_MS * 1_000_000L + ABORT_NANOS + clocksApartNanos);
  }

  /// The copiers go on until they have everything.
  @Override
  public void stop() {
    clients.forEach(SimulatedClient::stop);
  }

  @Override
  public boolean isIdle() {
    if (!writers.stream().allMatch(SimulatedClient::isIdle)) {
      return false;
    }
    if (!written) {
      written = true;
      readers.forEach(TransferReader::forgetEnds);
    }
    if (!copied && originals.isAtEnd() && hasCopied(originals.positions())) {
      copied = true;
      readers.forEach(TransferReader::forgetEnds);
    }
    return copied;
  }

  private boolean hasCopied(Map<Integer, Long> ends) {
    return clients.stream().allMatch(SimulatedClient::isIdle)
        && ends.entrySet().stream()
            .allMatch(end -> group.done(new TopicPartition(topic, end.getKey())) == end.getValue());
  }

  /// Whether all that is there has been read, and no transaction is open.
  public boolean isReadToTheEnd() {
    return readers.stream().allMatch(TransferReader::isAtEnd);
  }

  public void check() {
    readers.forEach(TransferReader::stop);
    ledgers.values().forEach(TransactionLedger::check);
    isolation.check();
    copies.check();
  }

  public long committed() {
    return applications.stream().mapToLong(TransactionalApplication::committed).sum();
  }

  /// Transactions that a producer left open for good.
  public long deserted() {
    return applications.stream().mapToLong(TransactionalApplication::deserted).sum();
  }

  @Override
  public long requests() {
    return clients.stream().mapToLong(SimulatedClient::requests).sum();
  }

  @Override
  public String toString() {
    return String.format(
        "%s%s, %s, copied: %s", written ? "written, " : "", clients, readers, group);
  }
}
