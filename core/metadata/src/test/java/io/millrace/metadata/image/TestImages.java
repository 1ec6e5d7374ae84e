package io.millrace.metadata.image;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord.BrokerEndpoint;
import org.apache.kafka.common.metadata.RemoveUserScramCredentialRecord;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.image.loader.LogDeltaManifest;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.server.common.MetadataVersion;
import org.jspecify.annotations.Nullable;

/// Metadata records and images for tests.
public final class TestImages {
  private TestImages() {}

  /// Applies the records at the next offset, and passes the new image to the listener.
  public static MetadataImage publish(
      MetadataImage before, ImageListener listener, ApiMessage... records) {
    MetadataDelta delta = new MetadataDelta.Builder().setImage(before).build();
    List.of(records).forEach(delta::replay);
    MetadataImage image = delta.apply(new MetadataProvenance(before.offset() + 1, 1, 1, true));
    listener.onImage(delta, image, manifest(image));
    return image;
  }

  public static MetadataImage apply(MetadataImage before, ApiMessage... records) {
    return publish(before, (_, _, _) -> {}, records);
  }

  public static LogDeltaManifest manifest(MetadataImage image) {
    return new LogDeltaManifest.Builder()
        .provenance(image.provenance())
        .leaderAndEpoch(LeaderAndEpoch.UNKNOWN)
        .numBatches(1)
        .elapsedNs(1)
        .numBytes(1)
        .build();
  }

  public static FeatureLevelRecord latestVersion() {
    return new FeatureLevelRecord()
        .setName(MetadataVersion.FEATURE_NAME)
        .setFeatureLevel(MetadataVersion.latestProduction().featureLevel());
  }

  public static ConfigRecord setting(
      ConfigResource.Type type, String resource, String name, @Nullable String value) {
    return new ConfigRecord()
        .setResourceType(type.id())
        .setResourceName(resource)
        .setName(name)
        .setValue(value);
  }

  /// An unfenced broker with one directory and a PLAINTEXT listener.
  public static RegisterBrokerRecord broker(int id, long epoch, String host, int port) {
    var broker = new RegisterBrokerRecord().setBrokerId(id).setBrokerEpoch(epoch).setFenced(false);
    broker.endPoints().add(new BrokerEndpoint().setName("PLAINTEXT").setHost(host).setPort(port));
    return broker.setIncarnationId(new Uuid(id, epoch)).setLogDirs(List.of(directory(id)));
  }

  public static Uuid directory(int broker) {
    return new Uuid(8, broker);
  }

  /// All replicas are in sync, and the first one leads in epoch 0.
  public static PartitionRecord partition(Uuid topic, int index, Integer... replicas) {
    return new PartitionRecord()
        .setTopicId(topic)
        .setPartitionId(index)
        .setReplicas(List.of(replicas))
        .setIsr(List.of(replicas))
        .setDirectories(Stream.of(replicas).map(TestImages::directory).toList())
        .setLeader(replicas[0])
        .setLeaderEpoch(0)
        .setPartitionEpoch(0);
  }

  public static UserScramCredentialRecord user(String name) {
    return new UserScramCredentialRecord().setName(name).setMechanism((byte) 1);
  }

  public static RemoveUserScramCredentialRecord removedUser(String name) {
    return new RemoveUserScramCredentialRecord().setName(name).setMechanism((byte) 1);
  }
}
