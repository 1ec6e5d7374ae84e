package io.millrace.simulation.audit.link;

import io.millrace.simulation.audit.InvariantBroken;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/// A mirror's batches are a prefix of its source's, byte for byte. With a closed cut, what
/// `read_committed` returned from a mirror is a prefix of the topic after a failover.
public final class MirrorIsPrefix {

  private MirrorIsPrefix() {}

  public static <T> void check(TopicPartition partition, List<T> prefix, List<T> all) {
    int index = Arrays.mismatch(prefix.toArray(), all.toArray());
    if (index >= 0 && index < prefix.size()) {
      throw new InvariantBroken(
          MirrorIsPrefix.class,
          partition
              + " had "
              + prefix.get(index)
              + " on the mirror, and the primary has "
              + (index < all.size() ? all.get(index) : "nothing"));
    }
  }
}
