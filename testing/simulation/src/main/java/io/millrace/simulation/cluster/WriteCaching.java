package io.millrace.simulation.cluster;

import io.millrace.server.NodeAssembly;
import io.millrace.simulation.scenario.FaultLog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.image.MetadataImage;

/// Tracks the topics whose acknowledged records may be in page caches only. A power failure must
/// not lose a record of any other topic.
///
/// This evaluates the settings itself, so it does not depend on whether the logs do sync. A topic
/// counts from when any node has it with `write.caching=true`, until a cluster without faults has
/// had time to sync its earlier writes. A deleted topic keeps counting, for its trash.
public final class WriteCaching {
  public static final String SETTING = "write.caching";

  private static final long SYNC_NANOS = 1_500_000_000L;

  private final FaultLog faultLog;
  private final Map<Integer, MetadataImage> images = new HashMap<>();

  /// By topic, the last time at which a replica was allowed to have unsynced records.
  private final Map<String, Long> cachedNanos = new TreeMap<>();

  WriteCaching(FaultLog faultLog) {
    this.faultLog = faultLog;
  }

  public boolean isUnused() {
    return cachedNanos.isEmpty();
  }

  public boolean appliesTo(String topic) {
    return cachedNanos.containsKey(topic);
  }

  /// After an event of this node.
  @SuppressWarnings("ReferenceEquality")
  public void observe(SimulatedNode node, MetadataImage image, long nanos) {
    if (images.put(node.id(), image) != image) {
      for (String topic : image.topics().topicsByName().keySet()) {
        if (isEnabled(node, image, topic) && cachedNanos.put(topic, nanos) == null) {
          faultLog.onWriteCaching(topic);
        }
      }
    }
  }

  /// Forgets the topics that have synced for long enough.
  ///
  /// @param isCalm whether the cluster has recovered from all its faults
  public void look(List<SimulatedNode> nodes, BooleanSupplier isCalm, long nanos) {
    if (!isUnused() && !isCalm.getAsBoolean()) {
      cachedNanos.replaceAll((_, _) -> nanos);
    }
    cachedNanos
        .entrySet()
        .removeIf(it ->
            nanos - it.getValue() > SYNC_NANOS
                && nodes.stream().allMatch(node -> syncs(node, it.getKey())));
  }

  /// Writes the node's logs of these topics to its device, as its kernel may at any time.
  public void writeBack(SimulatedNode node, String exceptTopic) {
    node.machine()
        .disk()
        .writeBack(folder ->
            cachedNanos.keySet().stream()
                .anyMatch(topic -> !topic.equals(exceptTopic) && isFolderOf(topic, folder)));
  }

  /// Includes those in the trash, and the copies for another log directory.
  private static boolean isFolderOf(String topic, String folder) {
    return folder.startsWith(topic) && folder.substring(topic.length()).matches("-\\d+(\\..*)?");
  }

  private static boolean syncs(SimulatedNode node, String topic) {
    return node.assembly() instanceof NodeAssembly assembly
        && assembly.image() instanceof MetadataImage image
        && image.topics().getTopic(topic) != null
        && !isEnabled(node, image, topic);
  }

  private static boolean isEnabled(SimulatedNode node, MetadataImage image, String topic) {
    return !topic.equals(Topic.TRANSACTION_STATE_TOPIC_NAME)
        && value(node, image, topic, SETTING, SETTING).equals("true")
        && !value(node, image, topic, "flush.messages", "log.flush.interval.messages").equals("1");
  }

  /// Empty if no level has the setting.
  private static String value(
      SimulatedNode node, MetadataImage image, String topic, String topicKey, String brokerKey) {
    return Stream.of(
            settings(image, ConfigResource.Type.TOPIC, topic).get(topicKey),
            settings(image, ConfigResource.Type.BROKER, Integer.toString(node.id())).get(brokerKey),
            settings(image, ConfigResource.Type.BROKER, "").get(brokerKey),
            node.property(brokerKey))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse("");
  }

  private static Map<String, String> settings(
      MetadataImage image, ConfigResource.Type type, String name) {
    return image.configs().configMapForResource(new ConfigResource(type, name));
  }
}
