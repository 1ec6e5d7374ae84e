package io.millrace.network.request.connection;

import io.millrace.network.request.connection.WireStage.Client;
import io.millrace.replication.Partitions;
import io.millrace.replication.session.FetchSessions;
import io.millrace.runtime.budget.Budget;
import io.millrace.security.Authorization;
import io.millrace.server.api.data.ClusterTopics;
import io.millrace.server.api.data.FetchHandler;
import io.millrace.server.api.data.ProduceHandler;
import io.millrace.server.api.data.ProduceVerification;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.image.loader.SnapshotManifest;

/// A broker that leads the partitions of one topic, and a client for Produce and Fetch.
abstract class LeaderStage {
  static final Uuid TOPIC_ID = new Uuid(5, 6);
  private static final int PORT = 9093;

  final WireStage stage = new WireStage(1, ApiTable.builder().build());
  final Partitions partitions = EmptyBroker.partitions(stage.server);
  final Client client;
  private MetadataImage image = MetadataImage.EMPTY;
  Runnable afterHandler = () -> {};

  LeaderStage(int count) throws IOException {
    var sessions =
        new FetchSessions(
            stage.server.clock(),
            stage.server.loops().getFirst(),
            new FetchSessions.Limits(10, new Budget("sessions", Budget.BYTES, 4 << 20), 1),
            stage.server.entropy().stream("fetch-sessions"));
    var handler =
        new FetchHandler(
            new ClusterTopics(partitions, () -> image),
            Authorization.ALLOW_ALL,
            sessions,
            () -> 1 << 20);
    var produce =
        new ProduceHandler(
            new ClusterTopics(partitions, () -> image),
            Authorization.ALLOW_ALL,
            new ProduceVerification((_, _, _, _, _, _) -> {}, () -> true, _ -> {}),
            stage.server.workers());
    stage.listen(
        new ListenerName("RECORDS"),
        PORT,
        ApiTable.builder()
            .serveWire(ApiKeys.FETCH, observed(handler))
            .serveWire(ApiKeys.PRODUCE, observed(produce))
            .build());
    client = stage.connect("client", PORT);
    publish(new RegisterBrokerRecord().setBrokerId(1).setBrokerEpoch(1).setFenced(false));
    publish(new TopicRecord().setName("orders").setTopicId(TOPIC_ID));
    publish(IntStream.range(0, count).mapToObj(LeaderStage::led).toArray(ApiMessage[]::new));
    stage.until(() -> partitions.table().partitions().size() == count);
  }

  private WireHandler observed(WireHandler handler) {
    return (connection, header, in) -> {
      handler.handle(connection, header, in);
      afterHandler.run();
    };
  }

  private static PartitionRecord led(int index) {
    return new PartitionRecord()
        .setTopicId(TOPIC_ID)
        .setPartitionId(index)
        .setReplicas(List.of(1, 2))
        .setIsr(List.of(1))
        .setDirectories(List.of(EmptyBroker.DIRECTORY_ID, new Uuid(8, 9)))
        .setLeader(1)
        .setLeaderEpoch(0)
        .setPartitionEpoch(0);
  }

  private void publish(ApiMessage... records) {
    MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
    List.of(records).forEach(delta::replay);
    var provenance = new MetadataProvenance(image.highestOffsetAndEpoch().offset() + 1, 1, 1, true);
    image = delta.apply(provenance);
    stage
        .server
        .loops()
        .getFirst()
        .execute(() -> partitions.onImage(delta, image, new SnapshotManifest(provenance, 0)));
    stage.pass(100);
  }
}
