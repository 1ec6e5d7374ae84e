package io.millrace.simulation.model;

import static io.millrace.simulation.program.Step.SECOND;

import io.millrace.admin.health.HealthReport;
import io.millrace.admin.link.LinkPlan;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.simulation.generator.Programs;
import io.millrace.simulation.operator.ManagementCommands;
import io.millrace.simulation.program.Options;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.FaultLog;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/// Feeds a model without a cluster. The first client writes to partition 1 of `events` in `east`.
/// Each event takes a second, and each record gets a copy on nodes 0 to 2.
final class History {
  static final TopicPartition EVENTS = new TopicPartition("events", 1);
  static final Uuid TOPIC_ID = new Uuid(1, 1);

  final Program program;
  final Model model;
  TopicPartition partition = EVENTS;
  private final FaultLog east = new FaultLog();
  private long nanos;
  private long backupNanos;
  private long endOffset;
  private long backupEnd;
  private int epoch;
  private int leaderEpoch;

  History(String topology, String settings, String... clients) {
    program =
        Programs.parse(
            "scenario nodes=3 faults=none topology=%s\ntopic events partitions=4 %s\n"
                    .formatted(topology, settings)
                + String.join(
                    "", Stream.of(clients).map(it -> "client " + it + " events\n").toList()));
    model = new Model(program, () -> nanos);
    model.faults.add("east", east);
  }

  long tick() {
    nanos += SECOND;
    return nanos;
  }

  /// The first record and every third one after it have the same key.
  Record write() {
    tick();
    Write write = model.clients.begin(program.clients().getFirst(), "east");
    SimpleRecord record = model.clients.add(write, partition.partition(), 0, null);
    var receipt = model.clients.receipt(record);
    receipt.onSent(1);
    receipt.onStored(TOPIC_ID, endOffset);
    model.clients.stored(write);
    model.clients.acknowledged(write);
    IntStream.range(0, 3)
        .forEach(node -> model.copies.add(copyOn(node), List.of(write.items.getLast().value())));
    return MemoryRecords.withRecords(endOffset++, Compression.NONE, record)
        .records()
        .iterator()
        .next();
  }

  List<Record> write(int count) {
    return Stream.generate(this::write).limit(count).toList();
  }

  /// To the last client.
  void deliver(List<Record> records) {
    tick();
    records.forEach(
        it -> model.clients.delivered(program.clients().getLast(), "east", Utils.utf8(it.value())));
  }

  void fault(FaultKind kind, int node) {
    east.onInjected(new Fault(0, 0, kind, node, 0, SECOND, 0), tick());
  }

  void enableWriteCaching() {
    east.onWriteCaching(partition.topic());
  }

  /// A fault that is seen to damage the node's copy from this offset on.
  void damage(FaultKind kind, int node, long fromOffset) {
    fault(kind, node);
    east.onDamage(
        new FaultLog.Damage(node, partition, fromOffset, nanos, kind == FaultKind.LOW_SPACE));
  }

  /// The product deletes the copies on these nodes, in this order. Node -1 is the store.
  void delete(List<Record> records, int... nodes) {
    tick();
    IntStream.of(nodes).forEach(node -> model.copies.remove(copyOn(node), values(records), false));
  }

  void offload(List<Record> records) {
    model.copies.add(copyOn(-1), values(records));
    delete(records, 0, 1, 2);
  }

  private static CopyLedger.Copy copyOn(int node) {
    return new CopyLedger.Copy(
        "east", node, node < 0 ? CopyLedger.Place.STORE : CopyLedger.Place.LOG, "");
  }

  /// The account after [RemovalsAreCovered] has passed too.
  Map<String, Long> judgeRemovals(View view) {
    judgeTrash(view);
    RemovalsAreCovered.check(state(view));
    return model.account();
  }

  /// The account if these logs return from the trash, on all replicas.
  Map<String, Long> judgeTrash(View view, ClusterView.Contents... restored) {
    judge(view);
    model.trash.check(List.of(List.of(restored)));
    return model.account();
  }

  void elect(int node) {
    east.onLeader(new FaultLog.Leader(partition, node, leaderEpoch++, tick()));
  }

  /// A consumer reads the record at this offset.
  void read(String cluster, long offset, Record record) {
    model.reads(cluster).onRead(partition, offset, ClientHistory.valueOf(record));
  }

  /// The next write has this offset.
  void truncate(long offset) {
    endOffset = offset;
  }

  void idle(int seconds) {
    nanos += seconds * SECOND;
  }

  void backUp() {
    fault(FaultKind.RESTORE_CLUSTER, 0);
    backupNanos = tick();
    backupEnd = endOffset;
  }

  /// @param survivors the backup has these on all replicas
  void restore(Record... survivors) {
    east.onRestored(
        new FaultLog.Restore(
            true,
            backupNanos,
            tick(),
            Map.of(partition.toString(), endOffset),
            values(List.of(survivors))));
    endOffset = backupEnd;
  }

  void restoreMetadata() {
    east.onRestored(new FaultLog.Restore(false, backupNanos, tick(), Map.of(), Set.of()));
  }

  /// Accepted in `east`.
  void command(String action, String options) {
    accept(step("east", action, options), null);
  }

  private static Set<String> values(List<Record> records) {
    return records.stream().map(ClientHistory::valueOf).collect(Collectors.toSet());
  }

  void electUncleanly(List<List<Record>> replicas) {
    Step step = step("east", "elect-leaders", "topic=events partition=1 type=unclean");
    model.onElection(step, replicas);
    accept(step, null);
  }

  /// The last client copies a record.
  Record copy(Record input, long offset) {
    Write write = model.clients.begin(program.clients().getLast(), "east");
    SimpleRecord record =
        model.clients.add(write, Program.SharedTopic.OUTPUT, tick(), ClientHistory.valueOf(input));
    return MemoryRecords.withRecords(offset, Compression.NONE, record).records().iterator().next();
  }

  /// In `west`.
  void failOver(TopicPartition... recopying) {
    var ranges = Stream.of(recopying).map(it -> new Risk.Range(it, 0, 9)).toList();
    var assessment = new LinkPlan.Assessment(false, null, 0, null, "", List.of(), ranges, null);
    accept(
        step("west", "links/failover", "link=east-west"),
        new LinkPlan(
            spec("west"),
            "",
            true,
            LinkState.MIRRORING,
            LinkState.FAILING_OVER,
            epoch++,
            List.of(),
            List.of(),
            List.of(),
            Review.SAFE,
            null,
            assessment));
  }

  private Step step(String cluster, String action, String options) {
    return new Step(0, tick(), cluster, action, Options.parse(options));
  }

  private void accept(Step step, LinkPlan plan) {
    Attempt attempt = model.operator.sent(step, plan);
    model.operator.ended(attempt, true);
    model.operator.accepted(attempt, new ApiVersionsResponseData());
  }

  /// The cluster reports that it mirrors with this RPO.
  LinkStatus mirrors(String cluster, long rpoMs) {
    var status =
        new LinkStatus(
            spec(cluster),
            "",
            LinkState.MIRRORING,
            epoch,
            0,
            false,
            0L,
            rpoMs,
            "",
            null,
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of());
    model.onStatus(cluster, tick(), List.of(status));
    return status;
  }

  private LinkSpec spec(String cluster) {
    return ManagementCommands.spec(program, program.topology().links().getFirst(), cluster);
  }

  /// Applies [KeptOrReported], and returns the account.
  Map<String, Long> judge(View... views) {
    KeptOrReported.check(state(views));
    return model.account();
  }

  FinalState state(View... views) {
    Map<String, ClusterView> byName = new LinkedHashMap<>();
    Stream.of(views).forEach(view -> byName.put(view.name, view.build()));
    return new FinalState(model, byName);
  }

  static ClusterView.Contents log(List<Record> committed, List<Record> stored) {
    long end = committed.isEmpty() ? 0 : committed.getLast().offset() + 1;
    return ClusterView.Contents.of(TOPIC_ID, 0, end, committed.equals(stored), committed, stored);
  }

  /// Builds a [ClusterView].
  static final class View {
    private final String name;
    private final Map<TopicPartition, ClusterView.Contents> logs = new LinkedHashMap<>();
    private final List<LinkReport.SavedTail> tails = new ArrayList<>();

    View(String name, ClusterView.Contents log) {
      this.name = name;
      logs.put(EVENTS, log);
    }

    View(String name, List<Record> records) {
      this(name, log(records, records));
    }

    View as(TopicPartition other) {
      logs.put(other, logs.remove(EVENTS));
      return this;
    }

    View copies(List<Record> records) {
      logs.put(new TopicPartition("events", Program.SharedTopic.OUTPUT), log(records, records));
      return this;
    }

    View saved(List<Record> records) {
      logs.put(new TopicPartition("events.diverged", EVENTS.partition()), log(records, records));
      return this;
    }

    View tail(long toOffset, long unreadableOffsets) {
      tails.add(
          new LinkReport.SavedTail(
              "",
              "events",
              EVENTS.partition(),
              0,
              toOffset,
              1,
              0,
              Map.of(),
              0,
              List.of(),
              "",
              0,
              unreadableOffsets,
              0,
              false,
              false));
      return this;
    }

    ClusterView build() {
      var health = new HealthReport(true, true, true, true, 0, 0, List.of(), List.of(), List.of());
      var report = LinkReport.of("east-west", List.of("pending"), tails, List.of(), List.of());
      return new ClusterView(
          name, health, List.of(), Map.of("east-west", report), logs, Set.of(), Set.of());
    }
  }
}
