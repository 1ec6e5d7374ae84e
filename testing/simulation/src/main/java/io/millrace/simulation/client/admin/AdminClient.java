package io.millrace.simulation.client.admin;

import static io.millrace.simulation.model.ChangesStay.NONE;

import io.millrace.runtime.World;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.model.ChangesStay;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.jspecify.annotations.Nullable;

/// Makes one change after the other. Its own topics come, grow, are configured and go. Leaders and
/// replicas move, also those of the topic under load. Settings of one or all brokers change, while
/// faults restart them with other files. In the end every broker must satisfy [ChangesStay].
public final class AdminClient extends Administrator {
  private static final long PAUSE_NANOS = 200_000_000L;
  private static final int MAX_TOPICS = 6;
  private static final int MAX_PARTITIONS = 5;
  private static final String ALL_BROKERS = "";

  /// Settings that a running broker accepts, and that change no guarantee.
  private static final Map<String, List<String>> SETTINGS =
      new TreeMap<>(
          Map.of(
              "log.roll.ms", List.of("1500", "6000", "604800000", NONE),
              "log.segment.bytes", List.of("1048576", "16777216", NONE),
              "log.index.interval.bytes", List.of("128", "4096", NONE),
              "log.retention.ms", List.of("86400000", "172800000", NONE),
              "message.max.bytes", List.of("1048588", "2097152", NONE),
              "max.connections.per.ip", List.of("10000", "20000", NONE),
              "unclean.leader.election.enable", List.of("false", NONE)));

  /// The errors that are normal in a cluster whose brokers come and go.
  private static final Set<Errors> ORDINARY =
      EnumSet.of(
          Errors.TOPIC_ALREADY_EXISTS,
          Errors.INVALID_REPLICATION_FACTOR,
          Errors.INVALID_PARTITIONS,
          Errors.INVALID_REPLICA_ASSIGNMENT,
          Errors.REASSIGNMENT_IN_PROGRESS,
          Errors.ELECTION_NOT_NEEDED,
          Errors.PREFERRED_LEADER_NOT_AVAILABLE,
          Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE);

  private final List<ClusterClient> brokers = new ArrayList<>();
  private final String loadedTopic;
  private final int replicas;
  private final ChangesStay changes;

  /// The topics whose creation was acknowledged, by id.
  private final Map<Uuid, String> created = new LinkedHashMap<>();

  /// Those that were never deleted, with the last requested number of partitions.
  private final Map<String, Integer> live = new TreeMap<>();

  private int names;
  private long topicChanges;
  private long settingChanges;

  /// @param bootstrap all brokers, numbered from 1
  /// @param replicas of the loaded topic
  public AdminClient(
      World world, List<String> bootstrap, String loadedTopic, int replicas, ChangesStay changes) {
    super(world, "admin", "what the admin does", PAUSE_NANOS);
    for (String address : bootstrap) {
      brokers.add(
          new ClusterClient(
              world, world.loops().getFirst(), "admin-" + (brokers.size() + 1), List.of(address)));
    }
    this.loadedTopic = loadedTopic;
    this.replicas = replicas;
    this.changes = changes;
  }

  @Override
  public void addFigures(Map<String, Long> figures) {
    figures.put("changes", topicChanges);
    figures.put("settings", settingChanges);
  }

  @Override
  void change() {
    int kind = random.nextInt(12);
    if (kind >= 8) {
      configureBroker();
    } else if (live.isEmpty() || (kind == 0 && live.size() < MAX_TOPICS)) {
      create("admin-" + ++names, 1 + random.nextInt(2));
    } else {
      change(kind, pick(live.keySet()));
    }
  }

  private void change(int kind, String topic) {
    switch (kind) {
      case 1 -> {
        live.remove(topic);
        send(AdminRequests.delete(topic), changes.onRequest(topic + " id", NONE));
      }
      case 2 -> {
        int count = Math.min(MAX_PARTITIONS, live.merge(topic, 1, Integer::sum));
        send(
            AdminRequests.grow(topic, count), changes.onRequest(topic + " partitions", "" + count));
      }
      case 3, 4 -> {
        String ms = Long.toString(86_400_000L + random.nextInt(1_000_000));
        send(AdminRequests.set(topic, ms), changes.onRequest(topic + " retention.ms", ms));
      }
      case 5 ->
          send(
              AdminRequests.elect(random.nextBoolean() ? topic : loadedTopic, random.nextInt(2)),
              () -> {});
      default -> reassign(random.nextInt(3) > 0 ? topic : loadedTopic);
    }
  }

  private <T> T pick(Collection<T> choices) {
    return List.copyOf(choices).get(random.nextInt(choices.size()));
  }

  private void send(ApiMessage request, Runnable onAcknowledged) {
    ask(
        pick(brokers).any(),
        request,
        ORDINARY::contains,
        _ -> {
          topicChanges++;
          onAcknowledged.run();
        });
  }

  private void create(String topic, int partitions) {
    ask(
        pick(brokers).any(),
        AdminRequests.create(topic, partitions, Math.min(2, brokers.size())),
        ORDINARY::contains,
        response -> {
          Uuid id = ((CreateTopicsResponseData) response).topics().iterator().next().topicId();
          if (created.put(id, topic) instanceof String other) {
            throw broken(topic + " has the id of " + other);
          }
          topicChanges++;
          live.put(topic, partitions);
          changes.onRequest(topic + " id", id.toString()).run();
          changes.onRequest(topic + " partitions", "" + partitions).run();
        });
  }

  /// Other brokers, or the same in another order, which makes another one preferred.
  private void reassign(String topic) {
    int first = random.nextInt(brokers.size());
    List<Integer> to =
        IntStream.range(0, topic.equals(loadedTopic) ? replicas : Math.min(2, brokers.size()))
            .mapToObj(i -> 1 + (first + i) % brokers.size())
            .toList();
    send(AdminRequests.reassign(topic, random.nextInt(2), to), () -> {});
  }

  private void configureBroker() {
    int id = 1 + random.nextInt(brokers.size());
    String scope = random.nextBoolean() ? ALL_BROKERS : "" + id;
    String key = pick(SETTINGS.keySet());
    String value = pick(Requests.present(SETTINGS.get(key)));
    var request =
        AdminRequests.set(
            new ConfigResource(ConfigResource.Type.BROKER, scope), Map.of(key, value));
    if (value.equals(NONE)) {
      request
          .resources()
          .iterator()
          .next()
          .configs()
          .iterator()
          .next()
          .setConfigOperation(AlterConfigOp.OpType.DELETE.id())
          .setValue(null);
    }
    Runnable acknowledge = changes.onRequest("broker" + scope + " " + key, value);
    ask(
        brokers.get(id - 1).any(),
        request,
        _ -> false,
        _ -> {
          settingChanges++;
          acknowledge.run();
        });
  }

  @Override
  void check(long deadlineNanos) {
    check(1, deadlineNanos);
  }

  private void check(int id, long deadlineNanos) {
    if (id > brokers.size()) {
      beContent();
      return;
    }
    var describe = new DescribeConfigsRequestData().setIncludeSynonyms(true);
    describe.resources().add(resource(ConfigResource.Type.BROKER, "" + id, SETTINGS.keySet()));
    live.keySet()
        .forEach(it ->
            describe
                .resources()
                .add(resource(ConfigResource.Type.TOPIC, it, Set.of("retention.ms"))));
    ClusterClient broker = brokers.get(id - 1);
    broker.toAny(
        ApiKeys.METADATA,
        Requests.metadata(created.values()),
        topics ->
            broker.toAny(
                ApiKeys.DESCRIBE_CONFIGS,
                describe,
                settings ->
                    found(
                        broker,
                        topics instanceof MetadataResponseData metadata
                                && settings instanceof DescribeConfigsResponseData described
                                && Requests.error(described) == Errors.NONE
                            ? difference(metadata, described)
                            : "broker " + id + " responds " + settings,
                        deadlineNanos,
                        () -> check(id + 1, deadlineNanos),
                        () -> check(id, deadlineNanos))));
  }

  private static DescribeConfigsRequestData.DescribeConfigsResource resource(
      ConfigResource.Type type, String name, Set<String> keys) {
    return new DescribeConfigsRequestData.DescribeConfigsResource()
        .setResourceType(type.id())
        .setResourceName(name)
        .setConfigurationKeys(List.copyOf(keys));
  }

  private @Nullable String difference(
      MetadataResponseData metadata, DescribeConfigsResponseData settings) {
    Map<String, String> shown = new TreeMap<>();
    created.values().forEach(topic -> shown.put(topic + " id", NONE));
    for (var topic : metadata.topics()) {
      if (topic.errorCode() == Errors.NONE.code()) {
        shown.put(topic.name() + " id", topic.topicId().toString());
        shown.put(topic.name() + " partitions", "" + topic.partitions().size());
      }
    }
    for (var result : settings.results()) {
      for (var config : result.configs()) {
        String property = result.resourceName() + " " + config.name();
        if (result.resourceType() == ConfigResource.Type.TOPIC.id()) {
          shown.put(property, valueFrom(ConfigSource.TOPIC_CONFIG, config));
          continue;
        }
        String own = valueFrom(ConfigSource.DYNAMIC_BROKER_CONFIG, config);
        String common = valueFrom(ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG, config);
        shown.put("broker" + property, own);
        shown.put("broker" + ALL_BROKERS + " " + config.name(), common);
        String effective = own.equals(NONE) ? common : own;
        if (!effective.equals(NONE) && !effective.equals(config.value())) {
          return "broker " + property + " is set to " + effective + ", but uses " + config.value();
        }
      }
    }
    return changes.difference(shown);
  }

  private static String valueFrom(
      ConfigSource source, DescribeConfigsResponseData.DescribeConfigsResourceResult config) {
    return config.synonyms().stream()
        .filter(it ->
            it.source() == source.id() && it.name().equals(config.name()) && it.value() != null)
        .map(DescribeConfigsResponseData.DescribeConfigsSynonym::value)
        .findFirst()
        .orElse(NONE);
  }
}
