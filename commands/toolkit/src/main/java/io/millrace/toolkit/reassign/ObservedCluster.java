package io.millrace.toolkit.reassign;

import io.millrace.admin.balance.Layout;
import io.millrace.admin.balance.Layout.Broker;
import io.millrace.admin.balance.Layout.Placement;
import io.millrace.admin.balance.Layout.Role;
import io.millrace.admin.balance.TrafficMeter;
import io.millrace.admin.balance.Volume;
import io.millrace.admin.health.ClusterFacts;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.client.Brokers;
import io.millrace.toolkit.client.Failures;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeLogDirsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/// The brokers and partitions of a cluster as its admin APIs show them at one moment.
///
/// While a partition is being reassigned, a broker shows its replicas of before and after together.
/// Who plans for it starts from those of after ([#replicasToBe]): else it would keep them all.
///
/// @param brokers all that are registered, fenced ones too
/// @param directories what the brokers that answered have on disk, as far as they tell it
/// @param topics by name
/// @param moving the reassignments that run, as the controller shows them
public record ObservedCluster(
    SortedMap<Integer, Node> brokers,
    Map<Integer, Map<String, LogDirDescription>> directories,
    SortedMap<String, TopicDescription> topics,
    Map<TopicPartition, PartitionReassignment> moving)
    implements ClusterFacts {

  private static final int MOST_LOOKS = 100;
  private static final long LOOK_MS = 100;

  /// A broker that says nothing for so long counts as gone where no controller can tell.
  private static final int SILENCE_MS = 3_000;

  /// The same where a controller says that it is there: it may only be busy.
  private static final int PATIENCE_MS = 6_000;

  /// Asks for everything; a broker that does not tell its directories is left out there.
  public static ObservedCluster of(Admin admin) {
    return of(admin, new DescribeLogDirsOptions());
  }

  /// The same without waiting for brokers that are silent: those are left out there, too.
  public static ObservedCluster ofAnswering(Admin admin) {
    return of(admin, new DescribeLogDirsOptions().timeoutMs(PATIENCE_MS));
  }

  private static ObservedCluster of(Admin admin, DescribeLogDirsOptions options) {
    ObservedCluster cluster = withoutDirectories(admin);
    return new ObservedCluster(
        cluster.brokers,
        directories(admin, cluster.brokers.values(), options),
        cluster.topics,
        cluster.moving);
  }

  /// The same without what lies on disks. No broker is waited for, such as one that has just died.
  public static ObservedCluster withoutDirectories(Admin admin) {
    SortedMap<Integer, Node> brokers = brokers(admin);
    Map<TopicPartition, PartitionReassignment> moving =
        new LinkedHashMap<>(Reassignment.running(admin));
    SortedMap<String, TopicDescription> topics = topics(admin);
    // What has ended since the first look may still be shown, what has begun may be, too.
    moving.putAll(Reassignment.running(admin));
    return new ObservedCluster(brokers, Map.of(), topics, moving);
  }

  /// The same from the brokers alone, where no controller is active: nothing is known of
  /// reassignments, and what they tell may be old.
  public static ObservedCluster ofBrokers(Admin admin) {
    SortedMap<Integer, Node> brokers = brokers(admin);
    var soon = new DescribeLogDirsOptions().timeoutMs(SILENCE_MS);
    return new ObservedCluster(
        brokers, directories(admin, brokers.values(), soon), topics(admin), Map.of());
  }

  private static SortedMap<Integer, Node> brokers(Admin admin) {
    SortedMap<Integer, Node> brokers = new TreeMap<>();
    for (Node node : Brokers.registered("brokers", admin)) {
      brokers.put(node.id(), node);
    }
    return brokers;
  }

  /// All topics. One that is listed and unknown to the broker that describes it has just been made,
  /// or deleted: then everything is asked for again, until both agree.
  private static SortedMap<String, TopicDescription> topics(Admin admin) {
    for (int look = 1; ; look++) {
      Set<String> names =
          Failures.await(
              "topics", admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
      Map<String, KafkaFuture<TopicDescription>> answers =
          admin.describeTopics(names).topicNameValues();
      SortedMap<String, TopicDescription> found = new TreeMap<>();
      for (String name : names) {
        if (look == MOST_LOOKS
            || !Failures.failedWith(UnknownTopicOrPartitionException.class, answers, name)) {
          found.put(name, Failures.await("topic " + name, answers, name));
        }
      }
      if (found.size() == names.size()) {
        return found;
      }
      Reassignment.pause(LOOK_MS, "reassignments that have started continue");
    }
  }

  private static Map<Integer, Map<String, LogDirDescription>> directories(
      Admin admin, Collection<Node> brokers, DescribeLogDirsOptions options) {
    List<Integer> alive = brokers.stream().filter(node -> !node.isFenced()).map(Node::id).toList();
    Map<Integer, Map<String, LogDirDescription>> found = new LinkedHashMap<>();
    admin
        .describeLogDirs(alive, options)
        .descriptions()
        .forEach((id, future) -> {
          try {
            found.put(id, future.get());
          } catch (ExecutionException e) {
            // Sizes are only hints. One that refuses to tell them is there at least.
            if (!(e.getCause() instanceof TimeoutException)) {
              found.put(id, Map.of());
            }
          } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
          }
        });
    return found;
  }

  /// The broker's registration.
  public Node broker(int id) {
    Node node = brokers.get(id);
    if (node == null) {
      throw CommandFailure.usage(
          "there is no broker " + id, "the cluster's brokers: " + brokers.keySet());
    }
    return node;
  }

  /// What of it the balancer wants to know.
  ///
  /// @param drained brokers that shall lose everything
  /// @param chosen names of topics; empty for all
  /// @param traffic what is written to the partitions
  public Layout layout(Set<Integer> drained, Collection<String> chosen, TrafficMeter traffic) {
    List<Broker> seen = new ArrayList<>();
    for (Node node : brokers.values()) {
      Role role =
          drained.contains(node.id())
              ? Role.DRAINED
              : node.isFenced() ? Role.DOWN : isCordoned(node.id()) ? Role.CORDONED : Role.OPEN;
      seen.add(new Broker(node.id(), node.hasRack() ? node.rack() : "", role, disk(node.id())));
    }
    Map<TopicPartition, Long> sizes = sizes();
    List<Placement> placements = new ArrayList<>();
    for (TopicDescription topic : topics.values()) {
      if (chosen.isEmpty() || chosen.contains(topic.name())) {
        for (TopicPartitionInfo info : topic.partitions()) {
          TopicPartition partition = new TopicPartition(topic.name(), info.partition());
          placements.add(
              new Placement(
                  partition,
                  replicasToBe(partition),
                  sizes.getOrDefault(partition, 0L),
                  traffic.bytesPerSecond(partition)));
        }
      }
    }
    return new Layout(seen, placements);
  }

  /// The broker's disks, as far as it tells them.
  public Volume disk(int broker) {
    return Volume.of(
        directories.getOrDefault(broker, Map.of()).values().stream()
            .filter(directory -> directory.error() == null)
            .map(directory ->
                new Volume(directory.totalBytes().orElse(-1), directory.usableBytes().orElse(-1)))
            .toList());
  }

  /// The size of each partition's largest replica; copies on their way to another directory do not
  /// count.
  public Map<TopicPartition, Long> sizes() {
    Map<TopicPartition, Long> sizes = new LinkedHashMap<>();
    directories
        .values()
        .forEach(dirs ->
            dirs.values()
                .forEach(dir ->
                    dir.replicaInfos()
                        .forEach((partition, replica) -> {
                          if (!replica.isFuture()) {
                            sizes.merge(partition, replica.size(), Math::max);
                          }
                        })));
    return sizes;
  }

  /// Partitions that another replica leads than the first, which could: it is in sync. The balancer
  /// counts leaders by the first replicas.
  ///
  /// @param chosen names of topics; empty for all
  public List<TopicPartition> strayed(Collection<String> chosen) {
    List<TopicPartition> strayed = new ArrayList<>();
    for (TopicDescription topic : topics.values()) {
      for (TopicPartitionInfo info : topic.partitions()) {
        TopicPartition partition = new TopicPartition(topic.name(), info.partition());
        Node first = info.replicas().getFirst();
        if ((chosen.isEmpty() || chosen.contains(topic.name()))
            && info.leader() != null
            && info.leader().id() != first.id()
            && info.isr().stream().anyMatch(node -> node.id() == first.id())
            && !moving.containsKey(partition)) {
          strayed.add(partition);
        }
      }
    }
    return strayed;
  }

  /// The replicas when what runs is done, the preferred leader first.
  public List<Integer> replicasToBe(TopicPartition partition) {
    PartitionReassignment now = moving.get(partition);
    return now == null
        ? replicas(info(partition))
        : now.replicas().stream().filter(id -> !now.removingReplicas().contains(id)).toList();
  }

  public static List<Integer> replicas(TopicPartitionInfo info) {
    return info.replicas().stream().map(Node::id).toList();
  }

  /// The partitions that words such as `orders` or `orders:3` name.
  public List<TopicPartition> partitions(Collection<String> words) {
    List<TopicPartition> chosen = new ArrayList<>();
    for (String word : words) {
      int colon = word.indexOf(':');
      String name = colon < 0 ? word : word.substring(0, colon);
      TopicDescription topic = topics.get(name);
      if (topic == null) {
        throw CommandFailure.failed("there is no topic " + name, "see: millrace topic list");
      }
      List<TopicPartition> matching =
          topic.partitions().stream()
              .filter(info -> colon < 0 || word.substring(colon + 1).equals("" + info.partition()))
              .map(info -> new TopicPartition(name, info.partition()))
              .toList();
      if (matching.isEmpty()) {
        throw CommandFailure.usage(
            "there is no partition " + word,
            name + " has partitions 0 to " + (topic.partitions().size() - 1));
      }
      chosen.addAll(matching);
    }
    return chosen;
  }

  public TopicPartitionInfo info(TopicPartition partition) {
    TopicDescription topic = topics.get(partition.topic());
    return java.util.Objects.requireNonNull(topic).partitions().stream()
        .filter(info -> info.partition() == partition.partition())
        .findFirst()
        .orElseThrow();
  }
}
