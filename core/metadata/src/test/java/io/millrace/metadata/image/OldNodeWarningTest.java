package io.millrace.metadata.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.millrace.metadata.config.Capability;
import io.millrace.runtime.EventLoop;
import io.millrace.virtual.VirtualWorld;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord.BrokerFeature;
import org.apache.kafka.common.metadata.RegisterControllerRecord;
import org.apache.kafka.common.metadata.RegisterControllerRecord.ControllerFeature;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataImage;
import org.junit.jupiter.api.Test;

class OldNodeWarningTest {
  private static final Set<String> KAFKA = Set.of("metadata.version");
  private static final Set<String> OLD = Set.of("metadata.version", "millrace.links");
  private static final Set<String> CURRENT = Capability.supportedFeatures(false).keySet();

  private final VirtualWorld world = VirtualWorld.builder(1).build();
  private final EventLoop loop = world.node("n1").loops().getFirst();
  private final List<String> reported = new ArrayList<>();
  private final OldNodeWarning warning = new OldNodeWarning(loop, reported::add);
  private MetadataImage image = TestImages.apply(MetadataImage.EMPTY, TestImages.latestVersion());

  @Test
  void runningOldBrokersAndAnOldActiveControllerAreReportedOnce() {
    publish(broker(1, CURRENT), broker(2, KAFKA), broker(3, OLD), controller(8), controller(9));
    elect(9);
    runDelays(1);
    publish(broker(4, CURRENT));
    runDelays(2);

    assertThat(reported).singleElement(STRING).startsWith("Nodes [3, 9] run a release before 0.8");
  }

  @Test
  void anUpgradeOfAStoppedClusterIsNotReported() {
    publish(broker(1, OLD), broker(2, OLD));
    runDelays(2);
    elect(1);
    runDelays(0.5);
    publish(broker(1, CURRENT), broker(2, OLD).setFenced(true));
    runDelays(2);

    assertThat(reported).isEmpty();
  }

  private void publish(ApiMessage... records) {
    loop.execute(() -> image = TestImages.publish(image, warning, records));
  }

  private void elect(int leader) {
    loop.execute(() -> warning.onLeaderChange(leader, 1));
  }

  private void runDelays(double count) {
    world.runFor((long) (count * OldNodeWarning.DELAY.toNanos()));
  }

  private static RegisterBrokerRecord broker(int id, Collection<String> features) {
    RegisterBrokerRecord broker = TestImages.broker(id, id, "host", 9092);
    features.forEach(name -> broker.features().add(new BrokerFeature().setName(name)));
    return broker;
  }

  private static RegisterControllerRecord controller(int id) {
    var controller = new RegisterControllerRecord().setControllerId(id);
    OLD.forEach(name -> controller.features().add(new ControllerFeature().setName(name)));
    return controller;
  }
}
