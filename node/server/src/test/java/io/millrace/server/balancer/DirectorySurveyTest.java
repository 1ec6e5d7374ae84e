package io.millrace.server.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.image.TestImages;
import io.millrace.peer.Peers;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.junit.jupiter.api.Test;

/// Brokers that do not answer. Those who do are asked in simulation, by a cluster that balances
/// itself.
class DirectorySurveyTest {

  private static final long SECOND = 1_000_000_000;

  private final VirtualWorld world = VirtualWorld.builder(1).build();
  private final VirtualNode asking = world.node("asking");
  private final List<Map<Integer, DescribeLogDirsResponseData>> outcomes = new ArrayList<>();
  private final MetadataDelta delta =
      new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();

  @Test
  void withoutBrokersAllHaveAnswered() {
    ask();
    assertThat(outcomes).containsExactly(Map.of());
  }

  @Test
  void brokersThatCannotBeReachedAreLeftOut() {
    world.node("n4");
    world.node("n5");
    broker(4);
    broker(5);
    ask();
    assertThat(outcomes).containsExactly(Map.of());
  }

  private void ask() {
    MetadataImage image = delta.apply(MetadataProvenance.EMPTY);
    new DirectorySurvey(new Peers(asking, "PLAINTEXT"), asking.loops().getFirst())
        .ask(image, List.copyOf(image.cluster().brokers().keySet()), outcomes::add);
    world.runFor(15 * SECOND);
  }

  private void broker(int id) {
    delta.replay(TestImages.broker(id, 7, "n" + id, 9092));
  }
}
