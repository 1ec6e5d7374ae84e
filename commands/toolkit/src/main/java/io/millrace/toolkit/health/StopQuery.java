package io.millrace.toolkit.health;

import io.millrace.admin.health.QuorumStatus;
import io.millrace.admin.health.QuorumView;
import io.millrace.admin.health.StopCheck;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.client.DeadlineAdmin;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.reassign.ObservedCluster;
import io.millrace.toolkit.reassign.Reassignment;
import io.millrace.toolkit.reassign.TopicPolicies;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;

/// Collects the input of a [StopCheck]. Uses only Kafka's APIs, so it also works with Apache Kafka
/// and earlier releases.
public final class StopQuery {

  /// A leader holds a fetch for this long, so a voter may seem to fetch after it has stopped.
  private static final long MAX_FETCH_WAIT_MS = 500;

  private static final long POLL_MS = 200;
  private static final int MAX_POLLS = 10;
  private static final StopCheck NO_CONTROLLER =
      new StopCheck(List.of("no active controller responds, so leaders cannot move"), List.of());

  private StopQuery() {}

  public static StopCheck run(Map<String, Object> config, int node) {
    try (Admin admin = DeadlineAdmin.create(ClusterHealth.impatient(config))) {
      if (!(QuorumQuestion.ask(admin) instanceof QuorumStatus.Active(QuorumView quorum, _, _))) {
        return NO_CONTROLLER;
      }
      StopCheck voter = checkVoter(admin, node, quorum);
      ObservedCluster cluster = ObservedCluster.ofAnswering(admin);
      List<String> hosted =
          cluster.topics().values().stream()
              .filter(topic -> hasReplicaOn(topic, node))
              .map(TopicDescription::name)
              .toList();
      Set<Integer> known = new TreeSet<>(cluster.brokers().keySet());
      quorum.voters().forEach(member -> known.add(member.id()));
      quorum.observers().forEach(member -> known.add(member.id()));
      if (hosted.isEmpty() && !known.contains(node)) {
        throw CommandFailure.usage("there is no node " + node, "the cluster's nodes are " + known);
      }
      TopicPolicies policies = TopicPolicies.describe(admin, hosted);
      return voter.and(
          StopCheck.ofBroker(node, cluster, policies.minInSync(), policies.minRacks()));
    } catch (KafkaException e) {
      throw Failures.of(String.valueOf(config.get("bootstrap.servers")), e);
    }
  }

  private static boolean hasReplicaOn(TopicDescription topic, int node) {
    return topic.partitions().stream()
        .anyMatch(info -> ObservedCluster.replicas(info).contains(node));
  }

  /// Waits for new fetches of the other voters: the previous step of a rolling restart may have
  /// just stopped one.
  private static StopCheck checkVoter(Admin admin, int node, QuorumView first) {
    long sinceMs = first.leaderTimeMs() + MAX_FETCH_WAIT_MS;
    StopCheck check = StopCheck.ofVoter(node, first, sinceMs);
    for (int poll = 0; poll < MAX_POLLS && !check.blockers().isEmpty(); poll++) {
      Reassignment.pause(POLL_MS, "nothing was changed");
      if (!(QuorumQuestion.ask(admin) instanceof QuorumStatus.Active(QuorumView quorum, _, _))) {
        return NO_CONTROLLER;
      }
      check = StopCheck.ofVoter(node, quorum, sinceMs);
    }
    return check;
  }
}
