package io.millrace.linking.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.linking.host.LinkHost;
import io.millrace.linking.partition.PartitionLink;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Promotions;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.replication.partition.Partition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.image.MetadataImage;

/// Stores the switch offsets that a promotion could not: those of partitions that were unavailable,
/// were added later, have lost records since, or were promoted by an earlier release.
public final class SwitchRecorder {
  private final LinkHost host;
  private CompletableFuture<?> storing = completedFuture(null);

  public SwitchRecorder(LinkHost host) {
    this.host = host;
  }

  /// A failed update is repeated on a later tick.
  public void onTick(Stream<Partition> led) {
    if (!storing.isDone()) {
      return;
    }
    MetadataImage image = host.image();
    Map<LinkedTopic, Map<Integer, Long>> changed = new LinkedHashMap<>();
    led.forEach(partition -> {
      if (new PartitionLink(partition).unrecordedSwitch() instanceof PartitionLink.Position log
          && log.topic().equals(LinkedTopic.of(image, partition.id().topic()))) {
        changed
            .computeIfAbsent(log.topic(), _ -> new TreeMap<>())
            .put(partition.id().partition(), log.switchOffset());
      }
    });
    List<LinkUpdate> updates = new ArrayList<>();
    changed.forEach((topic, offsets) -> updates.add(Promotions.store(image, topic, offsets)));
    storing = Requests.forAll(updates, host::update);
  }
}
