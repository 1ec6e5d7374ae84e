package io.millrace.acceptance.harness;

import static io.millrace.acceptance.harness.Clients.get;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;

/// A restarted broker takes its leaderships back a moment after it is in sync.
public final class PreferredLeaders {
  private PreferredLeaders() {}

  /// Waits until the first replica of every partition leads it, so that no leader moves any more.
  public static void await(Admin admin) {
    Await.untilTrue(
        "all partitions have their preferred leaders",
        () -> {
          var names = get(admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
          return get(admin.describeTopics(names).allTopicNames()).values().stream()
              .flatMap(topic -> topic.partitions().stream())
              .allMatch(
                  it -> it.leader() != null && it.leader().id() == it.replicas().getFirst().id());
        });
  }
}
