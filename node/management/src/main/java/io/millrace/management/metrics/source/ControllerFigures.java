package io.millrace.management.metrics.source;

import io.millrace.metadata.image.ImageListener;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import java.util.Map;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicDelta;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;

/// What a controller sees of brokers, partitions and elections: Kafka's `KafkaController` and
/// `ControllerStats`. Every controller tells the same, active or not. The image is counted when
/// somebody asks; elections are counted as they come.
public final class ControllerFigures implements ImageListener, MetricSource {

  private static final String CONTROLLER = "kafka_controller_kafkacontroller_";
  private static final String ELECTIONS = "kafka_controller_controllerstats_";

  private volatile MetadataImage image = MetadataImage.EMPTY;

  /// Written on the metadata loop only.
  private long uncleanElections;

  private long eligibleElections;

  @Override
  public void onImage(MetadataDelta delta, MetadataImage next, LoaderManifest manifest) {
    if (delta.topicsDelta() != null) {
      delta.topicsDelta().changedTopics().values().forEach(this::countElections);
    }
    // Last: who reads it sees what was counted before.
    image = next;
  }

  private void countElections(TopicDelta topic) {
    eligibleElections += sum(topic.partitionToElrElectionCount());
    uncleanElections += sum(topic.partitionToUncleanLeaderElectionCount());
  }

  private static long sum(Map<Integer, Integer> byPartition) {
    return byPartition.values().stream().mapToLong(Integer::longValue).sum();
  }

  @Override
  public void write(MetricSink out) {
    MetadataImage now = image;
    long fenced =
        now.cluster().brokers().values().stream().filter(BrokerRegistration::fenced).count();
    gauge(out, "fencedbrokercount", "Fenced brokers.", fenced);
    gauge(out, "activebrokercount", "Unfenced brokers.", now.cluster().brokers().size() - fenced);
    long partitions = 0;
    long offline = 0;
    long imbalanced = 0;
    for (TopicImage topic : now.topics().topicsById().values()) {
      for (PartitionRegistration partition : topic.partitions().values()) {
        partitions++;
        offline += partition.leader < 0 ? 1 : 0;
        imbalanced += partition.hasPreferredLeader() ? 0 : 1;
      }
    }
    gauge(out, "globaltopiccount", "Topics.", now.topics().topicsById().size());
    gauge(out, "globalpartitioncount", "Partitions of all topics.", partitions);
    gauge(out, "offlinepartitionscount", "Partitions without a leader.", offline);
    gauge(
        out,
        "preferredreplicaimbalancecount",
        "Partitions that are not led by their preferred replica.",
        imbalanced);
    gauge(out, "metadataerrorcount", "Always 0: a metadata error stops the node.", 0);
    out.meter(
            ELECTIONS + "uncleanleaderelections",
            "Leaders elected that may lack acknowledged records, since this node's start.")
        .sample(uncleanElections);
    out.meter(
            ELECTIONS + "electionfromeligibleleaderreplicas",
            "Leaders elected that were not in sync but had all committed records (KIP-966).")
        .sample(eligibleElections);
  }

  private static void gauge(MetricSink out, String name, String help, double value) {
    out.single(CONTROLLER + name, Kind.GAUGE, help, value);
  }
}
