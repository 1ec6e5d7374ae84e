package io.millrace.simulation.fault;

import io.millrace.runtime.World;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.WireClient;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.scenario.Fault;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FetchMetadata;

/// A faulty consumer opens a new fetch session with each request, until it has all slots of a
/// broker.
public final class AbandonedSessions {
  /// `max.incremental.fetch.session.cache.slots` in programs with this fault.
  public static final int SLOTS = 10;

  private AbandonedSessions() {}

  static void inject(SimulatedCluster cluster, World machine, Fault fault) {
    var client =
        new ClusterClient(
            machine, machine.loops().getFirst(), "sessions-" + fault.number(), cluster.bootstrap());
    int broker = cluster.nodes().get(fault.node()).id();
    client.later(() ->
        client.refresh(
            List.of(),
            _ -> {
              if (client.knows(broker)) {
                open(client.broker(broker), SLOTS);
              }
            }));
  }

  /// An unknown topic gets a session too, and its response does not wait.
  private static void open(WireClient broker, int count) {
    var topic =
        new FetchTopic().setTopicId(new Uuid(7, 7)).setPartitions(List.of(new FetchPartition()));
    broker.send(
        ApiKeys.FETCH,
        new FetchRequestData()
            .setSessionEpoch(FetchMetadata.INITIAL_EPOCH)
            .setTopics(List.of(topic)),
        response -> {
          if (response != null && count > 1) {
            open(broker, count - 1);
          }
        });
  }
}
