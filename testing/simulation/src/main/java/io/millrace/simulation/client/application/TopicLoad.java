package io.millrace.simulation.client.application;

import static io.millrace.simulation.program.Step.MS;

import io.millrace.runtime.World;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.reader.LogTail;
import io.millrace.simulation.model.ClientHistory;
import io.millrace.simulation.model.ClusterView;
import io.millrace.simulation.model.Model;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Variant;
import io.millrace.simulation.scenario.FaultLog;
import io.millrace.simulation.scenario.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.Record;

/// Producers on the topic of an incident, and a model of their own. Nothing blocks, because an
/// incident runs inside the simulation.
public final class TopicLoad {
  private static final long PAUSE_NANOS = 150 * MS;

  private final Program.Client client;
  private final Model model;
  private final Map<TopicPartition, List<Record>> records = new TreeMap<>(Requests.BY_NAME);
  private final List<LogTail> tails = new ArrayList<>();
  private int producers;

  public TopicLoad(String topic, FaultLog faults, LongSupplier nanos) {
    this.client = new Program.Client(ClientKind.IDEMPOTENT, topic, Variant.PIPELINED);
    // The incident chooses the number of partitions.
    var all = new Program.SharedTopic(topic, Integer.MAX_VALUE);
    this.model = new Model(Program.of("", List.of(all), List.of(client)), nanos);
    model.faults.add(Topology.ORIGIN, faults);
  }

  public ClientHistory clients() {
    return model.clients;
  }

  public boolean hasCommitted() {
    return model.clients.committedTransactions() > 0;
  }

  public Application startProducer(World machine, List<String> bootstrap) {
    var producer = new PipelinedWriter(client, producers++, context(machine, bootstrap));
    producer.setRunning(true);
    return producer;
  }

  /// Starts a producer of each transaction protocol. [#check] does not apply to their records.
  public void startTransactions(World machine, List<String> bootstrap) {
    for (ClientKind kind : List.of(ClientKind.TRANSACTIONAL, ClientKind.OLD_TRANSACTIONAL)) {
      Application.of(new Program.Client(kind, client.topic()), context(machine, bootstrap))
          .forEach(it -> it.setRunning(true));
    }
  }

  private Application.Context context(World machine, List<String> bootstrap) {
    return new Application.Context(machine, Topology.ORIGIN, bootstrap, model, PAUSE_NANOS);
  }

  public void startReading(World machine, List<String> bootstrap) {
    var reader = new ClusterClient(machine, machine.loops().getFirst(), "auditor", bootstrap);
    Runnable read =
        () -> {
          for (int index = 0; index < reader.partitions(client.topic()); index++) {
            var partition = new TopicPartition(client.topic(), index);
            List<Record> log = records.computeIfAbsent(partition, _ -> new ArrayList<>());
            tails.add(new LogTail(reader, partition, batch -> batch.forEach(log::add)));
          }
        };
    reader.loop().execute(() -> reader.awaitTopic(client.topic(), read));
  }

  public boolean isRead() {
    return !tails.isEmpty() && tails.stream().allMatch(LogTail::isAtEnd);
  }

  public void check() {
    Map<TopicPartition, ClusterView.Contents> logs = new TreeMap<>(Requests.BY_NAME);
    records.forEach((partition, log) ->
        logs.put(
            partition, ClusterView.Contents.of(Uuid.ZERO_UUID, 0, Long.MAX_VALUE, true, log, log)));
    ClusterView view = ClusterView.of(Topology.ORIGIN, logs);
    model.checkSafety(view);
    model.checkRecords(view);
  }
}
