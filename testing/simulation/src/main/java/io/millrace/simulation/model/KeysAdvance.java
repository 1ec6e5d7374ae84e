package io.millrace.simulation.model;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.client.ShareRequests.Delivery;
import io.millrace.simulation.program.Program;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/// The rules for the only member of a share group with `share.order=key`, in one cluster.
///
/// 1. A response has at most one record of each key.
/// 2. A key's offsets never fall, unless a command or a fault has moved the group or its records.
public final class KeysAdvance {
  private final Explanations explanations;
  private final Program.Client group;
  private final Map<String, Long> latest = new HashMap<>();

  public KeysAdvance(Explanations explanations, Program.Client group) {
    this.explanations = explanations;
    this.group = group;
  }

  public void onResponse(TopicPartition partition, List<Delivery> deliveries) {
    Model model = explanations.model();
    Set<String> keys = new HashSet<>();
    for (Delivery delivery : deliveries) {
      String key = model.clients.item(delivery.value()).key();
      // A restore or a command may have removed the setting.
      if (!keys.add(key)
          && !model.faults.hasReplacedCluster()
          && !model.operator.any(it -> it.has("group", group.name()))) {
        throw new InvariantBroken(
            KeysAdvance.class, delivery + " is locked with another of its key");
      }
      long before = latest.getOrDefault(key, -1L);
      latest.put(key, delivery.offset());
      if (delivery.offset() < before
          && !explanations.mayHaveChanged(group, partition)
          && !model.operator.any(it -> it.has("type", "unclean"))) {
        throw new InvariantBroken(
            KeysAdvance.class, delivery + " is delivered after offset " + before + " of its key");
      }
    }
  }
}
