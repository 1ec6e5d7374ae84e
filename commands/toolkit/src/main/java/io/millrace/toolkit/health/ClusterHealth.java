package io.millrace.toolkit.health;

import io.millrace.admin.health.Diagnosis;
import io.millrace.admin.health.FeatureCheck;
import io.millrace.admin.health.HealthSnapshot;
import io.millrace.admin.health.Observation;
import io.millrace.admin.health.Observations;
import io.millrace.admin.health.QuorumStatus;
import io.millrace.admin.health.QuorumView;
import io.millrace.admin.text.ByteCount;
import io.millrace.config.builtin.Features;
import io.millrace.management.hot.advice.HotHealth;
import io.millrace.management.hot.advice.HotReport;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.client.DeadlineAdmin;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.reassign.ObservedCluster;
import io.millrace.toolkit.reassign.TopicPolicies;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.utils.Utils;

/// How a cluster is at one moment, as its brokers say: who is there, who leads, what lacks replicas
/// or a leader, and how much is still to be copied.
///
/// Without an active controller it is what the brokers last knew, and who of them answers.
///
/// @param controller the active one, −1 where there is no quorum
/// @param voters empty where there is no quorum
/// @param troubled partitions that lack an in-sync replica or a leader, by name
/// @param diagnosis whether everybody can write and read
public record ClusterHealth(
    int controller,
    int controllerEpoch,
    List<Voter> voters,
    List<Broker> brokers,
    int partitions,
    int reassigning,
    List<Trouble> troubled,
    Diagnosis diagnosis) {

  private static final int SHOWN = 20;
  private static final int HOT_TIMEOUT_MS = 3_000;

  /// A frozen broker takes connections. After this time the client asks another.
  private static final int REQUEST_TIMEOUT_MS = 4_000;

  /// A few records are always under way.
  private static final int NOTABLE_LAG = 20;

  /// A controller of the quorum.
  ///
  /// @param lag metadata records that it lacks, -1 while the leader has not heard of it
  public record Voter(int id, long lag) {}

  /// A registered broker.
  ///
  /// @param state `open`, `cordoned` or `fenced`; without a quorum `answers`, `silent` or `fenced`
  /// @param behindBytes what its replicas that are not in sync lack of their leaders' bytes
  public record Broker(
      int id,
      String address,
      String rack,
      String state,
      int leaders,
      int replicas,
      int inSync,
      long bytes,
      long behindBytes) {

    public String line() {
      return String.format(
          Locale.ROOT,
          "broker %d  %-8s  %s%s  leads %d  replicas %d (%d in sync)  %s",
          id,
          state,
          address,
          rack.isEmpty() ? "" : "  rack " + rack,
          leaders,
          replicas,
          inSync,
          ByteCount.text(bytes));
    }
  }

  /// A partition that is not whole.
  ///
  /// @param leader -1 where it has none
  public record Trouble(
      TopicPartition partition, int leader, List<Integer> replicas, List<Integer> isr) {}

  /// What was seen, and what it means.
  ///
  /// @param judged false where this user may not ask for the controllers: then only the brokers of
  ///   `health` are of use
  public record Look(ObservedCluster cluster, ClusterHealth health, boolean judged) {}

  /// Looks at as much as the user may see.
  public static Look look(Admin admin) {
    try {
      return judge(admin, false);
    } catch (CommandFailure e) {
      if (!(e.getCause() instanceof AuthorizationException)) {
        throw e;
      }
      ObservedCluster cluster = ObservedCluster.ofBrokers(admin);
      String reason = "requires DESCRIBE on the cluster";
      var snapshot =
          new HealthSnapshot(
              cluster,
              new QuorumStatus.Unknown(reason),
              Map.of(),
              Map.of(),
              Map.of(),
              false,
              Observation.unknown(reason),
              Observation.unknown(reason),
              FeatureCheck.collect(Features.healthChecks(), _ -> Observation.unknown(reason)));
      return new Look(cluster, of(cluster, snapshot), false);
    }
  }

  /// The same properties for a client that does not wait long for a frozen broker.
  public static Map<String, Object> impatient(Map<String, Object> config) {
    Map<String, Object> impatient = new HashMap<>(config);
    impatient.merge("request.timeout.ms", REQUEST_TIMEOUT_MS, ClusterHealth::smaller);
    return impatient;
  }

  /// Asks the cluster's brokers.
  ///
  /// @param config of a client of Kafka's
  /// @throws CommandFailure if nobody answers
  public static ClusterHealth ask(Map<String, Object> config) {
    return ask(config, false, false);
  }

  /// @param racksAreRegions check the loss of a region even if no rack has the form `region/zone`
  /// @param strict also check that no topic is hidden from the user
  public static ClusterHealth ask(
      Map<String, Object> config, boolean racksAreRegions, boolean strict) {
    String servers = String.valueOf(config.get("bootstrap.servers"));
    try (Admin admin = DeadlineAdmin.create(impatient(config))) {
      var soon = new DescribeClusterOptions().timeoutMs(2 * REQUEST_TIMEOUT_MS);
      Failures.await("cluster", admin.describeCluster(soon).clusterId());

      Look look = judge(admin, racksAreRegions);
      // A broker that has just died is in the metadata still, and the controller may have lost its
      // quorum unawares. By now both are known.
      if (look.health.hasQuorum() && look.health.diagnosis().hasSilentBroker()) {
        look = judge(admin, racksAreRegions);
      }
      Diagnosis diagnosis = look.health.diagnosis();
      return strict && diagnosis.strictlyHealthy()
          ? look.health.with(Observations.withHiddenTopics(admin, diagnosis))
          : look.health;
    } catch (KafkaException e) {
      throw Failures.of(servers, e);
    } catch (CommandFailure e) {
      if (e.getCause() instanceof TimeoutException) {
        throw new CommandFailure(
            ExitCode.UNREACHABLE,
            servers + " accepts connections, but does not respond",
            "the broker may be frozen, overloaded or still starting: see its log",
            e);
      }
      throw e;
    }
  }

  private ClusterHealth with(Diagnosis other) {
    return new ClusterHealth(
        controller, controllerEpoch, voters, brokers, partitions, reassigning, troubled, other);
  }

  private static Object smaller(Object one, Object other) {
    return Math.min(Integer.parseInt(one.toString()), Integer.parseInt(other.toString()));
  }

  /// The topics that may be below `min.insync.replicas` or `min.insync.racks`.
  private static List<String> suspectTopics(ObservedCluster cluster) {
    boolean hasRacks = !cluster.regions().isEmpty();
    Predicate<TopicPartitionInfo> suspect =
        info ->
            (hasRacks ? cluster.regionsOf(info.isr()).size() : info.isr().size())
                < info.replicas().size();
    return cluster.topics().values().stream()
        .filter(topic -> topic.partitions().stream().anyMatch(suspect))
        .map(TopicDescription::name)
        .toList();
  }

  private static Look judge(Admin admin, boolean racksAreRegions) {
    QuorumStatus quorum = QuorumQuestion.ask(admin);
    boolean active = quorum.active().isPresent();
    ObservedCluster cluster =
        active ? ObservedCluster.ofAnswering(admin) : ObservedCluster.ofBrokers(admin);
    // These checks would wait for the silent broker again, and delay the more urgent result.
    boolean allRespond =
        cluster.brokers().values().stream()
            .allMatch(it -> it.isFenced() || cluster.directories().containsKey(it.id()));
    String silent = "a broker does not respond";
    if (allRespond) {
      quorum = Observations.withObserverControllers(admin, quorum);
    }
    boolean regions = racksAreRegions || cluster.spansRegions();
    // Without an active controller, the ISRs may be stale.
    var policies =
        TopicPolicies.describe(
            admin, regions || !active ? cluster.topics().keySet() : suspectTopics(cluster));
    var snapshot =
        new HealthSnapshot(
            cluster,
            regions || (allRespond && !cluster.regions().isEmpty())
                ? Observations.withVoterRacks(admin, quorum, cluster)
                : quorum,
            policies.minInSync(),
            policies.minRacks(),
            policies.leaderRegions(),
            regions,
            allRespond ? Observations.storedRecords(admin) : Observation.unknown(silent),
            allRespond
                ? Observations.await(HotReport.ofAll(admin, HOT_TIMEOUT_MS))
                    .map(HotHealth::problems)
                : Observation.unknown(silent),
            allRespond
                ? Observations.features(admin, Features.healthChecks())
                : FeatureCheck.collect(Features.healthChecks(), _ -> Observation.unknown(silent)));
    return new Look(cluster, of(cluster, snapshot), true);
  }

  /// The registered brokers, with their replicas.
  public static List<Broker> brokersOf(ObservedCluster cluster, boolean hasQuorum) {
    Map<Integer, Tally> tallies = new LinkedHashMap<>();
    cluster.brokers().keySet().forEach(id -> tallies.put(id, new Tally()));
    for (TopicDescription topic : cluster.topics().values()) {
      for (TopicPartitionInfo info : topic.partitions()) {
        count(cluster, new TopicPartition(topic.name(), info.partition()), info, tallies);
      }
    }
    List<Broker> brokers = new ArrayList<>();
    for (Node node : cluster.brokers().values()) {
      Tally tally = Objects.requireNonNull(tallies.get(node.id()));
      brokers.add(broker(cluster, node, state(cluster, node, hasQuorum), tally));
    }
    return brokers;
  }

  private static ClusterHealth of(ObservedCluster cluster, HealthSnapshot snapshot) {
    QuorumView quorum = snapshot.quorum().active().orElse(null);
    List<Trouble> troubled = new ArrayList<>();
    int partitions = 0;
    for (TopicDescription topic : cluster.topics().values()) {
      for (TopicPartitionInfo info : topic.partitions()) {
        partitions++;
        if (info.leader() == null || info.isr().size() < info.replicas().size()) {
          troubled.add(trouble(new TopicPartition(topic.name(), info.partition()), info));
        }
      }
    }
    return new ClusterHealth(
        quorum == null ? -1 : quorum.leader(),
        quorum == null ? -1 : quorum.epoch(),
        quorum == null ? List.of() : voters(quorum),
        brokersOf(cluster, quorum != null),
        partitions,
        cluster.moving().size(),
        troubled,
        Diagnosis.of(snapshot));
  }

  private static final class Tally {
    int leaders;
    int replicas;
    int inSync;
    long behindBytes;
  }

  private static List<Voter> voters(QuorumView quorum) {
    return quorum.voters().stream().map(voter -> new Voter(voter.id(), voter.lag())).toList();
  }

  private static void count(
      ObservedCluster cluster,
      TopicPartition partition,
      TopicPartitionInfo info,
      Map<Integer, Tally> tallies) {
    Node leader = info.leader();
    long whole = leader == null ? 0 : size(cluster, leader.id(), partition);
    for (Node replica : info.replicas()) {
      Tally tally = tallies.computeIfAbsent(replica.id(), _ -> new Tally());
      tally.replicas++;
      tally.leaders += leader != null && leader.id() == replica.id() ? 1 : 0;
      if (info.isr().stream().anyMatch(node -> node.id() == replica.id())) {
        tally.inSync++;
      } else {
        tally.behindBytes += Math.max(0, whole - size(cluster, replica.id(), partition));
      }
    }
  }

  private static long size(ObservedCluster cluster, int broker, TopicPartition partition) {
    for (LogDirDescription directory :
        cluster.directories().getOrDefault(broker, Map.of()).values()) {
      ReplicaInfo replica = directory.replicaInfos().get(partition);
      if (replica != null && !replica.isFuture()) {
        return replica.size();
      }
    }
    return 0;
  }

  private static Trouble trouble(TopicPartition partition, TopicPartitionInfo info) {
    return new Trouble(
        partition,
        info.leader() == null ? -1 : info.leader().id(),
        ObservedCluster.replicas(info),
        info.isr().stream().map(Node::id).toList());
  }

  private static String state(ObservedCluster cluster, Node node, boolean hasQuorum) {
    if (node.isFenced()) {
      return "fenced";
    }
    if (hasQuorum) {
      return cluster.isCordoned(node.id()) ? "cordoned" : "open";
    }
    return cluster.directories().containsKey(node.id()) ? "answers" : "silent";
  }

  private static Broker broker(ObservedCluster cluster, Node node, String state, Tally tally) {
    long bytes =
        cluster.directories().getOrDefault(node.id(), Map.of()).values().stream()
            .flatMap(directory -> directory.replicaInfos().values().stream())
            .mapToLong(ReplicaInfo::size)
            .sum();
    return new Broker(
        node.id(),
        Utils.formatAddress(node.host(), node.port()),
        node.hasRack() ? node.rack() : "",
        state,
        tally.leaders,
        tally.replicas,
        tally.inSync,
        bytes,
        tally.behindBytes);
  }

  /// Whether a controller is active: else no leader is elected and nothing can be changed.
  public boolean hasQuorum() {
    return controller >= 0;
  }

  /// Partitions without a leader.
  public long offline() {
    return troubled.stream().filter(trouble -> trouble.leader < 0).count();
  }

  /// For programs.
  public Map<String, Object> toJson() {
    Map<String, Object> json =
        Json.object(
            "quorum",
            hasQuorum(),
            "controller",
            controller,
            "controller_epoch",
            controllerEpoch,
            "voters",
            voters.stream().map(voter -> Json.object("id", voter.id, "lag", voter.lag)).toList(),
            "brokers",
            brokers.stream().map(ClusterHealth::toJson).toList(),
            "partitions",
            partitions,
            "under_replicated",
            troubled.size(),
            "offline",
            offline(),
            "reassigning",
            reassigning,
            "troubled",
            troubled.stream().map(ClusterHealth::toJson).toList());
    json.putAll(diagnosis.toJson());
    return json;
  }

  private static Map<String, Object> toJson(Broker broker) {
    return Json.object(
        "id", broker.id,
        "address", broker.address,
        "rack", broker.rack,
        "state", broker.state,
        "leaders", broker.leaders,
        "replicas", broker.replicas,
        "in_sync", broker.inSync,
        "bytes", broker.bytes,
        "behind_bytes", broker.behindBytes);
  }

  private static Map<String, Object> toJson(Trouble trouble) {
    return Json.object(
        "topic", trouble.partition.topic(),
        "partition", trouble.partition.partition(),
        "leader", trouble.leader,
        "replicas", trouble.replicas,
        "isr", trouble.isr);
  }

  /// For people.
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(
        hasQuorum()
            ? quorumLine()
            : "controller unknown: the request timed out. The brokers' metadata may be stale");
    for (Broker broker : brokers) {
      long behind = broker.behindBytes;
      lines.add(broker.line() + (behind == 0 ? "" : "  behind by " + ByteCount.text(behind)));
    }
    lines.add(
        "partitions "
            + partitions
            + "  under-replicated "
            + troubled.size()
            + "  offline "
            + offline()
            + "  reassigning "
            + reassigning);
    troubled.stream().limit(SHOWN).forEach(trouble -> lines.add("  " + line(trouble)));
    if (troubled.size() > SHOWN) {
      lines.add("  and " + (troubled.size() - SHOWN) + " more: millrace partition status");
    }
    lines.addAll(diagnosis.lines());
    return lines;
  }

  private String quorumLine() {
    StringBuilder line = new StringBuilder("controller " + controller + "  voters");
    for (Voter voter : voters) {
      line.append(' ').append(voter.id);
      if (voter.lag < 0 || voter.lag >= NOTABLE_LAG) {
        line.append(voter.lag < 0 ? " (silent)" : " (lag " + voter.lag + ")");
      }
    }
    return line.toString();
  }

  private static String line(Trouble trouble) {
    return trouble.partition
        + "  leader "
        + (trouble.leader < 0 ? "none" : trouble.leader)
        + "  replicas "
        + trouble.replicas
        + "  isr "
        + trouble.isr;
  }
}
