package io.millrace.simulation.operator;

import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.model.Model;
import io.millrace.simulation.model.RestoreWindow;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Writes heartbeats to a cluster that the program restores. A step may be delayed, so the model
/// takes the times of the backup and the restore from the heartbeats that remain.
public final class RestoreProbe {
  public static final String TOPIC = "restore_probe";
  private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);

  private final ClusterAccess site;
  private final List<RestoreWindow.Heartbeat> acknowledged = new ArrayList<>();
  private final ClusterClient client;
  private boolean stopping;
  private boolean stopped;

  public RestoreProbe(ClusterAccess site) {
    this.site = site;
    this.client = site.connect("restore-probe");
  }

  public void start() {
    client.later(() -> client.awaitTopic(TOPIC, this::write));
  }

  private void write() {
    int leader = client.leader(PARTITION);
    if (leader < 0) {
      reconnect();
      return;
    }
    long sentNanos = site.nanos.getAsLong();
    var record = new SimpleRecord(site.machine.clock().wallMs(), Utils.utf8("" + sentNanos));
    var request =
        Requests.produce(client, PARTITION, MemoryRecords.withRecords(Compression.NONE, record));
    request.setAcks((short) -1).setTimeoutMs(1_000);
    client.broker(leader).send(ApiKeys.PRODUCE, request, it -> onResponse(sentNanos, it));
  }

  private void onResponse(long sentNanos, @Nullable ApiMessage response) {
    if (Requests.error(response) != Errors.NONE) {
      reconnect();
      return;
    }
    acknowledged.add(new RestoreWindow.Heartbeat(sentNanos, site.nanos.getAsLong()));
    stopped = stopping;
    if (!stopped) {
      client.later(this::write);
    }
  }

  private void reconnect() {
    client.forgetLeaders();
    start();
  }

  /// The next acknowledged heartbeat is the last.
  public void stop() {
    stopping = true;
  }

  /// Tells the model which heartbeats remain.
  ///
  /// @throws ApiException if the last one is outstanding
  public void report(Model model) {
    var topic =
        site.metadata(new MetadataRequest.Builder(List.of(TOPIC), false)).topics().find(TOPIC);
    if (!stopped || topic.partitions().isEmpty()) {
      throw Errors.REQUEST_TIMED_OUT.exception(site.name + " accepts no write to " + TOPIC);
    }
    Set<String> kept = site.fetchAll(topic, topic.partitions().getFirst(), 0).offsets().keySet();
    model.onHeartbeats(site.name, acknowledged, it -> kept.contains("" + it.sentNanos()));
  }
}
