package io.millrace.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.image.TopicsDelta;
import org.apache.kafka.image.TopicsImage;
import org.junit.jupiter.api.Test;

/// Which topics a diagnosis gets to see. Each has one partition, on brokers 1 and 2.
class ImageFactsTest {

  private static final long TIB = 1L << 40;

  private final TopicsDelta topics = new TopicsDelta(TopicsImage.EMPTY);
  private final Map<Integer, Map<String, LogDirDescription>> disks = new HashMap<>();

  ImageFactsTest() {
    disk(1, TIB);
    disk(2, TIB);
    topic("whole", 1, List.of(1, 2));
    topic("behind", 1, List.of(1));
    topic("leaderless", -1, List.of(1, 2));
  }

  @Test
  void wholeTopicsAreOnlyCounted() {
    ImageFacts facts = facts(_ -> true);

    assertThat(facts.topics()).containsOnlyKeys("behind", "leaderless");
    assertThat(facts.partitionCount()).isEqualTo(3);
  }

  @Test
  void aSilentBrokerPutsWholeTopicsInDoubt() {
    disks.remove(2);

    assertThat(facts(_ -> true).topics()).containsKey("whole");
  }

  @Test
  void aFullDiskPutsWholeTopicsInDoubt() {
    disk(1, 4096);

    assertThat(facts(_ -> true).topics()).containsKey("whole");
  }

  @Test
  void hiddenTopicsAreNeitherNamedNorCounted() {
    ImageFacts facts = facts("behind"::equals);

    assertThat(facts.topics()).containsOnlyKeys("behind");
    assertThat(facts.partitionCount()).isEqualTo(1);
  }

  private ImageFacts facts(Predicate<String> seen) {
    return ImageFacts.of(ClusterImage.EMPTY, topics.apply(), "NODES", disks, seen);
  }

  private void disk(int broker, long usable) {
    disks.put(broker, Map.of("/data", new LogDirDescription(null, Map.of(), TIB, usable)));
  }

  private void topic(String name, int leader, List<Integer> inSync) {
    Uuid id = new Uuid(1, name.hashCode());
    topics.replay(new TopicRecord().setName(name).setTopicId(id));
    topics.replay(
        new PartitionRecord()
            .setTopicId(id)
            .setLeader(leader)
            .setReplicas(List.of(1, 2))
            .setIsr(inSync));
  }
}
