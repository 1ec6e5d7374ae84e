package io.millrace.acceptance.harness;

import static io.millrace.acceptance.harness.Clients.get;

import java.time.Duration;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.ElectionType;

/// A restarted broker takes its leaderships back after a minute, and an overloaded one takes up to
/// 30 s more.
public final class PreferredLeaders {
  /// The node setting for tests that look a leader up, or that ask it only once.
  public static final String DISABLED = "auto.leader.rebalance.enable=false";

  /// The node setting for tests that wait for a restarted broker to lead.
  public static final String NO_DELAY = "leader.return.delay.ms=0";

  private PreferredLeaders() {}

  /// Elects the first replica of every partition, so that no leader moves afterwards. Waiting alone
  /// would not do: a broker that an overloaded machine gets fenced does not claim them again.
  public static void await(Admin admin) {
    Await.until(
        "all partitions have their preferred leaders",
        Duration.ofMinutes(2),
        Duration.ofMillis(250),
        () -> {
          if (allLead(admin)) {
            return true;
          }
          get(admin.electLeaders(ElectionType.PREFERRED, null).partitions());
          return false;
        },
        done -> done);
  }

  private static boolean allLead(Admin admin) {
    var names = get(admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
    return get(admin.describeTopics(names).allTopicNames()).values().stream()
        .flatMap(topic -> topic.partitions().stream())
        .allMatch(it -> it.leader() != null && it.leader().id() == it.replicas().getFirst().id());
  }
}
