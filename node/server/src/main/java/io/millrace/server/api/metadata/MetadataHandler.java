package io.millrace.server.api.metadata;

import io.millrace.config.ConfigView;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.SideTopics;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.RebootstrapRule;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.security.Authorization;
import io.millrace.security.Authorization.Refusal;
import io.millrace.server.api.ClusterView;
import io.millrace.server.api.TopicCreation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.server.config.ServerLogConfigs;
import org.jspecify.annotations.Nullable;

/// Metadata: brokers, topics and who leads their partitions, as seen through the listener that is
/// asked; topics that do not exist are made where the configuration and the client want it.
///
/// What changed over the versions: an empty list means all topics in version 0 only; version 0
/// reports replicas that are away as errors; LISTENER_NOT_FOUND from 6 on; cluster operations in 8
/// to 10; topic ids in answers from 10 and in requests from 12.
public final class MetadataHandler implements ApiHandler<MetadataQuestion> {

  /// With more names than this, a [MissingNames] filter saves work.
  private static final int SOME_TOPICS = 500;

  private static final String JAVA_CLIENT = "apache-kafka-java";
  private static final int FIRST_WITH_OPERATIONS = 8;
  private static final int LAST_WITH_CLUSTER_OPERATIONS = 10;
  private static final int FIRST_WITH_IDS_IN_REQUEST = 12;

  /// Each may cache about 50 bytes per partition.
  private static final int MAX_ENCODERS = 8;

  private record Format(String listener, short version) {}

  private record Encoders(
      TopicsImage topics, ClusterImage brokers, Map<Format, PartitionEncoder> byFormat) {}

  private final ClusterView cluster;
  private final Authorization authorization;
  private final ConfigView configs;
  private final TopicCreation creation;
  private volatile @Nullable Encoders encoders;

  public MetadataHandler(
      ClusterView cluster,
      Authorization authorization,
      ConfigView configs,
      TopicCreation creation) {
    this.cluster = cluster;
    this.authorization = authorization;
    this.configs = configs;
    this.creation = creation;
  }

  @Override
  public AbstractRequest decode(ApiKeys api, short version, ByteBuffer body) {
    return new MetadataRequest(MetadataQuestion.read(body, version), version);
  }

  /// Null for all topics.
  private static @Nullable AskedTopics asked(Request request, MetadataQuestion question) {
    AskedTopics asked = question.asked();
    return asked != null && asked.isEmpty() && request.version() == 0 ? null : asked;
  }

  @Override
  public void handle(Request request, MetadataQuestion question, Responder out) {
    short version = request.version();
    EncodedTopics topics = topics(request, question);
    boolean operations =
        question.includeClusterAuthorizedOperations()
            && version >= FIRST_WITH_OPERATIONS
            && version <= LAST_WITH_CLUSTER_OPERATIONS;
    out.respond(
        new MetadataAnswer(
            cluster.cache().getAliveBrokerNodes(request.listenerName()),
            cluster.clusterId(),
            cluster.someBroker(request),
            operations ? clusterOperations(request) : EncodedTopics.NO_OPERATIONS,
            topics));
  }

  private int clusterOperations(Request request) {
    return authorization.allowsOnCluster(request.caller(), AclOperation.DESCRIBE)
        ? authorization.operations(request.caller(), ResourceType.CLUSTER, Resource.CLUSTER_NAME)
        : 0;
  }

  private EncodedTopics topics(Request request, MetadataQuestion question) {
    AskedTopics asked = asked(request, question);
    if (asked == null) {
      EncodedTopics answers = new EncodedTopics(request.version());
      Set<String> visible =
          authorization.filter(
              request.caller(),
              AclOperation.DESCRIBE,
              ResourceType.TOPIC,
              new TreeSet<>(cluster.cache().getAllTopics()),
              Refusal.QUIET);
      addExisting(request, question, visible, answers);
      return answers;
    }
    boolean byId = false;
    for (int i = 0; i < asked.size(); i++) {
      check(asked, i, request.version());
      byId |= asked.hasId(i);
    }
    return byId ? byId(request, question, asked) : byName(request, question, asked);
  }

  private static void check(AskedTopics asked, int index, short version) {
    if (version >= FIRST_WITH_IDS_IN_REQUEST) {
      return;
    }
    if (!asked.hasName(index)) {
      throw new InvalidRequestException("Topic name can not be null for version " + version);
    }
    if (asked.hasId(index)) {
      throw new InvalidRequestException(
          "Topic IDs are not supported in requests for version " + version);
    }
  }

  private EncodedTopics byId(Request request, MetadataQuestion question, AskedTopics asked) {
    EncodedTopics answers = new EncodedTopics(request.version());
    Set<Uuid> ids = new LinkedHashSet<>();
    for (int i = 0; i < asked.size(); i++) {
      if (asked.hasId(i)) {
        ids.add(asked.id(i));
      }
    }
    Set<String> visible = new LinkedHashSet<>();
    for (Uuid id : ids) {
      String name = cluster.cache().getTopicName(id).orElse(null);
      if (name == null) {
        answers.addError(Errors.UNKNOWN_TOPIC_ID, id);
      } else if (authorization.allows(
          request.caller(), AclOperation.DESCRIBE, ResourceType.TOPIC, name)) {
        visible.add(name);
      } else {
        answers.addError(Errors.TOPIC_AUTHORIZATION_FAILED, id);
      }
    }
    addExisting(request, question, visible, answers);
    return answers;
  }

  /// Topics that exist come first, then those that do not, then those that the client may not see.
  private EncodedTopics byName(Request request, MetadataQuestion question, AskedTopics asked) {
    Set<String> existing = new LinkedHashSet<>();
    List<String> toCreate = new ArrayList<>();
    EncodedTopics missing = new EncodedTopics(request.version());
    EncodedTopics refused = new EncodedTopics(request.version());
    boolean create = mayCreate(question);
    RepeatedNames repeated = new RepeatedNames(asked.sharedHashes());
    MissingNames surelyMissing = create ? null : surelyMissing(question, asked, repeated);
    for (int i = 0; i < asked.size(); i++) {
      if (surelyMissing != null && surelyMissing.has(i)) {
        missing.addMissing(asked, i);
        continue;
      }
      String name = asked.name(i);
      if (name == null || repeated.isAgain(name)) {
        continue;
      }
      if (!authorization.allows(
          request.caller(), AclOperation.DESCRIBE, ResourceType.TOPIC, name)) {
        // Nothing of it is told, not even whether it exists.
        refused.addError(
            Errors.TOPIC_AUTHORIZATION_FAILED, name, false, EncodedTopics.NO_OPERATIONS);
      } else if (cluster.cache().contains(name)) {
        existing.add(name);
      } else if (create) {
        toCreate.add(name);
      } else {
        addMissing(
            request,
            question,
            Topic.isValid(name)
                ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                : Errors.INVALID_TOPIC_EXCEPTION,
            name,
            missing);
      }
    }
    create(request, question, toCreate, missing);
    EncodedTopics answers = new EncodedTopics(request.version());
    addExisting(request, question, existing, answers);
    answers.append(missing);
    answers.append(refused);
    return answers;
  }

  /// Null where it would take more than it spares, or where rights go by the name.
  private @Nullable MissingNames surelyMissing(
      MetadataQuestion question, AskedTopics asked, RepeatedNames repeated) {
    Set<String> existing = cluster.image().topics().topicsByName().keySet();
    return asked.size() > SOME_TOPICS
            && asked.size() > existing.size()
            && authorization == Authorization.ALLOW_ALL
            && !question.includeTopicAuthorizedOperations()
        ? new MissingNames(asked, repeated, existing)
        : null;
  }

  private void addExisting(
      Request request, MetadataQuestion question, Set<String> names, EncodedTopics answers) {
    MetadataImage image = cluster.image();
    PartitionEncoder encoder =
        encoder(image, new Format(request.listenerName().value(), request.version()));
    for (String name : names) {
      TopicImage topic = image.topics().getTopic(name);
      if (topic == null
          || topic.partitions().isEmpty()
          || (LinkedTopic.isHiddenFrom(request.header().clientId(), image, name)
              && mayMatchPatterns(request, question))) {
        continue;
      }
      if (!SideTopics.contains(image, name) || !mayMatchPatterns(request, question)) {
        answers.add(topic, encoder, topicOperations(request, question, name));
      } else if (request.caller().software().softwareName().equals(JAVA_CLIENT)) {
        answers.add(topic, /* internal= */ true, encoder, topicOperations(request, question, name));
      }
    }
  }

  /// An image keeps the identity of its unchanged parts.
  @SuppressWarnings("ReferenceEquality")
  private PartitionEncoder encoder(MetadataImage image, Format format) {
    Encoders current = encoders;
    if (current == null
        || current.topics != image.topics()
        || current.brokers != image.cluster()
        || current.byFormat.size() > MAX_ENCODERS) {
      current = new Encoders(image.topics(), image.cluster(), new ConcurrentHashMap<>());
      encoders = current;
    }
    return current.byFormat.computeIfAbsent(
        format, _ -> new PartitionEncoder(image.cluster(), format.listener, format.version));
  }

  /// A pattern must not match a side topic. The Java consumer skips internal topics; librdkafka
  /// does not, so other clients get a side topic only by its name.
  private static boolean mayMatchPatterns(Request request, MetadataQuestion question) {
    return asked(request, question) == null && !RebootstrapRule.isOwnClient(request.caller());
  }

  private void addMissing(
      Request request,
      MetadataQuestion question,
      Errors error,
      String name,
      EncodedTopics answers) {
    answers.addError(error, name, Topic.isInternal(name), topicOperations(request, question, name));
  }

  private int topicOperations(Request request, MetadataQuestion question, String name) {
    return question.includeTopicAuthorizedOperations() && request.version() >= FIRST_WITH_OPERATIONS
        ? authorization.operations(request.caller(), ResourceType.TOPIC, name)
        : EncodedTopics.NO_OPERATIONS;
  }

  private void create(
      Request request, MetadataQuestion question, List<String> names, EncodedTopics answers) {
    if (names.isEmpty()) {
      return;
    }
    Set<String> allowed = new LinkedHashSet<>(names);
    if (!authorization.allowsOnCluster(request.caller(), AclOperation.CREATE, Refusal.QUIET)) {
      allowed.retainAll(
          authorization.filter(request.caller(), AclOperation.CREATE, ResourceType.TOPIC, names));
      for (String name : names) {
        if (!allowed.contains(name)) {
          addMissing(request, question, Errors.TOPIC_AUTHORIZATION_FAILED, name, answers);
        }
      }
    }
    creation
        .create(request, allowed)
        .forEach((name, error) -> addMissing(request, question, error, name, answers));
  }

  private boolean mayCreate(MetadataQuestion question) {
    return question.allowAutoTopicCreation()
        && configs.current().values().getBoolean(ServerLogConfigs.AUTO_CREATE_TOPICS_ENABLE_CONFIG);
  }
}
