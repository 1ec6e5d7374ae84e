package io.millrace.simulation.cluster;

import io.millrace.server.NodeAssembly;
import io.millrace.simulation.audit.InvariantBroken;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.image.MetadataImage;

/// The images of two nodes at the same metadata offset are equal, also where they were there one
/// after the other.
public final class ImagesAgree {

  /// Offsets whose images are kept: who is further behind is compared when it has come nearer.
  private static final int REMEMBERED = 64;

  private record Seen(String node, MetadataImage image) {}

  private final TreeMap<Long, Seen> byOffset = new TreeMap<>();

  /// The last one that was looked at, by node.
  private final Map<String, MetadataImage> compared = new LinkedHashMap<>();

  private int rollbacks;

  /// Looks between two steps.
  public void look(List<SimulatedNode> nodes) {
    if (rollbacks != nodes.getFirst().rollbacks()) {
      rollbacks = nodes.getFirst().rollbacks();
      byOffset.clear();
    }
    for (SimulatedNode node : nodes) {
      NodeAssembly assembly = node.assembly();
      MetadataImage image = assembly == null ? null : assembly.image();
      if (image != null && compared.put(node.name(), image) != image) {
        compare(node.name(), image);
      }
    }
    while (byOffset.size() > REMEMBERED) {
      byOffset.pollFirstEntry();
    }
  }

  private void compare(String node, MetadataImage image) {
    Seen other = byOffset.putIfAbsent(image.offset(), new Seen(node, image));
    if (other != null && !content(other.image()).equals(content(image))) {
      throw new InvariantBroken(
          ImagesAgree.class,
          "the images of " + other.node() + " and " + node + " differ at offset " + image.offset());
    }
  }

  /// Without the provenance, which tells whether it was read from a snapshot.
  private static List<Object> content(MetadataImage image) {
    return List.of(
        image.features(),
        image.cluster(),
        image.topics(),
        image.configs(),
        image.clientQuotas(),
        image.producerIds(),
        image.acls(),
        image.scram(),
        image.delegationTokens());
  }
}
