package io.millrace.replication.hosted;

import io.millrace.runtime.EventLoop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;

/// Replicas that belong here and could not be made: the disk was full, or too many files were open.
/// They are tried again until they are there or belong here no more. On the metadata loop.
public final class LateReplicas {

  private static final long PAUSE_NANOS = 5_000_000_000L;

  private final EventLoop loop;
  private final Consumer<List<TopicIdPartition>> again;
  private final Set<TopicIdPartition> late = new LinkedHashSet<>();
  private boolean scheduled;

  /// @param again tries these again, and adds those that failed
  public LateReplicas(EventLoop loop, Consumer<List<TopicIdPartition>> again) {
    this.loop = loop;
    this.again = again;
  }

  public void add(TopicIdPartition replica) {
    late.add(replica);
    if (!scheduled) {
      scheduled = true;
      loop.schedule(PAUSE_NANOS, this::retry);
    }
  }

  private void retry() {
    scheduled = false;
    List<TopicIdPartition> all = List.copyOf(late);
    late.clear();
    again.accept(all);
  }
}
