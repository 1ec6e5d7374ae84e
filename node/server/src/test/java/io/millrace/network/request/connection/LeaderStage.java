package io.millrace.network.request.connection;

import io.millrace.metadata.controller.PlainWrites;
import io.millrace.metadata.image.TestImages;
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
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.image.loader.SnapshotManifest;

/// A broker that leads the partitions of one topic, and a client for Produce and Fetch.
abstract class LeaderStage {
  static final String TOPIC = "orders";
  static final Uuid TOPIC_ID = new Uuid(5, 6);
  private static final int PORT = 9093;

  final WireStage stage = new WireStage(1, ApiTable.builder().build());
  final Partitions partitions = EmptyBroker.partitions(stage.server);
  final Queue<Consumer<Errors>> verifications = new ArrayDeque<>();
  final Client client;
  private MetadataImage image = MetadataImage.EMPTY;
  Runnable beforeHandler = () -> {};
  Runnable afterHandler = () -> {};

  /// With this broker as the only in-sync replica.
  LeaderStage(int count) throws IOException {
    this(IntStream.range(0, count).mapToObj(i -> led(i).setIsr(List.of(1))).toList());
  }

  LeaderStage(List<PartitionRecord> records) throws IOException {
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
            new ProduceVerification(
                (_, _, _, asked, _, then) ->
                    verifications.add(error -> then.accept(Map.of(asked.getFirst(), error))),
                () -> true,
                _ -> {}),
            stage.server.workers(),
            new PlainWrites());
    stage.listen(
        new ListenerName("RECORDS"),
        PORT,
        ApiTable.builder()
            .serveWire(ApiKeys.FETCH, observed(handler))
            .serveWire(ApiKeys.PRODUCE, observed(produce))
            .build());
    client = stage.connect("client", PORT);
    publish(new RegisterBrokerRecord().setBrokerId(1).setBrokerEpoch(1).setFenced(false));
    publish(new TopicRecord().setName(TOPIC).setTopicId(TOPIC_ID));
    publish(records.toArray(ApiMessage[]::new));
    stage.until(() -> partitions.table().partitions().size() == records.size());
  }

  private WireHandler observed(WireHandler handler) {
    return (connection, header, in) -> {
      beforeHandler.run();
      Progress progress = handler.handle(connection, header, in);
      afterHandler.run();
      return progress;
    };
  }

  static PartitionRecord led(int index) {
    return TestImages.partition(TOPIC_ID, index, 1, 2)
        .setDirectories(List.of(EmptyBroker.DIRECTORY_ID, TestImages.directory(2)));
  }

  void publish(ApiMessage... records) {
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
