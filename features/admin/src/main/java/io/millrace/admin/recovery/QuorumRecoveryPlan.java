package io.millrace.admin.recovery;

import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Reviewed;
import io.millrace.admin.plan.Risk;
import io.millrace.metadata.recovery.QuorumRecovery;
import io.millrace.metadata.recovery.SurvivingLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.ClusterImage;

/// The preview of a [QuorumRecovery].
///
/// @param source the folder of the selected metadata log
/// @param lostBrokers no partition waits for these
/// @param offline partitions whose complete replicas are all on lost brokers
public record QuorumRecoveryPlan(
    String clusterId,
    int voter,
    List<Integer> formerVoters,
    String source,
    int epoch,
    long offset,
    int topics,
    List<Integer> lostBrokers,
    List<TopicPartition> offline,
    Review review)
    implements Reviewed {
  private static final String RESOURCE = "cluster metadata";

  /// @param isListening whether a process accepts connections at the endpoint
  public static QuorumRecoveryPlan of(
      QuorumRecovery recovery, SortedSet<Integer> lost, Predicate<Endpoint> isListening) {
    SurvivingLog source = recovery.source();
    ClusterImage cluster = source.image().cluster();
    List<String> refusals = new ArrayList<>(recovery.refusals());
    lost.stream()
        .filter(id -> !cluster.brokers().containsKey(id))
        .forEach(
            id -> refusals.add("The metadata has no broker " + id + ". Correct --lost-brokers."));
    if (recovery.node().controllerEndpoints().stream().anyMatch(isListening)) {
      refusals.add("This node is running. Stop it first.");
    }
    List<Risk> risks = new ArrayList<>();
    risks.add(
        Risk.of(
                Risk.Kind.LOSES_RECORDS,
                RESOURCE,
                "Changes of topics, settings, users and ACLs after metadata offset %d are undone. Use the survivor with the highest epoch and offset."
                    .formatted(source.end().offset()))
            .requiringConsent());
    long unread = source.quorum().extent().unreadBytes();
    if (unread > 0) {
      risks.add(
          Risk.of(
                  Risk.Kind.UNKNOWN,
                  RESOURCE,
                  "The last %d bytes of the source are incomplete or damaged. Prefer another survivor."
                      .formatted(unread))
              .requiringConsent());
    }
    SortedSet<Integer> running = runningNodes(cluster, isListening);
    if (!running.isEmpty()) {
      risks.add(
          Risk.of(
                  Risk.Kind.TWO_WRITERS,
                  RESOURCE,
                  "Nodes %s are running. They serve with the former quorum's metadata until the new voter reaches them. Stop them first."
                      .formatted(running))
              .requiringConsent());
    }
    risks.add(
        Risk.of(
            Risk.Kind.WEAKENS_GUARANTEE,
            RESOURCE,
            "The quorum is dynamic and has one voter, until `millrace quorum add` adds more."));
    return new QuorumRecoveryPlan(
        recovery.identity().clusterId(),
        recovery.identity().nodeId(),
        List.copyOf(recovery.formerVoters()),
        source.folder().toString(),
        source.end().epoch(),
        source.end().offset(),
        source.image().topics().topicsById().size(),
        List.copyOf(lost),
        recovery.offlineWithout(lost),
        new Review(refusals, risks));
  }

  private static SortedSet<Integer> runningNodes(
      ClusterImage cluster, Predicate<Endpoint> isListening) {
    SortedMap<Integer, Map<String, Endpoint>> listeners = new TreeMap<>();
    cluster.brokers().forEach((id, broker) -> listeners.put(id, broker.listeners()));
    cluster.controllers().forEach((id, controller) -> listeners.put(id, controller.listeners()));
    listeners.values().removeIf(endpoints -> endpoints.values().stream().noneMatch(isListening));
    return new TreeSet<>(listeners.keySet());
  }
}
