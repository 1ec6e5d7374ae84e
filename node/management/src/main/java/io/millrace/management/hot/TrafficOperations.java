package io.millrace.management.hot;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.Operation.NoParameters;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/// The operations for hot partitions. Keys are record data, so clients need READ on the topic.
public final class TrafficOperations {
  public static final Operation<TopicRequest, Traffic> TOPIC =
      new Operation<>(
          "topic-traffic",
          1,
          Operation.Kind.READ_RECORDS,
          "Recent bytes per partition of a topic, and its hot keys.",
          TopicRequest.class,
          new TypeReference<>() {},
          new Operation.Permission<>(AclOperation.READ, ResourceType.TOPIC, TopicRequest::topic));

  public static final Operation<NoParameters, Traffic> HOT =
      new Operation<>(
          "hot-topics",
          1,
          Operation.Kind.READ_RECORDS,
          "Up to 20 topics with a hot partition, if the caller may read them.",
          NoParameters.class,
          new TypeReference<>() {},
          null);

  public static final Operation<LocalRequest, TopicTraffic> TOPIC_LOCAL =
      Operation.internal("topic-traffic/local", LocalRequest.class, new TypeReference<>() {});

  public static final Operation<NoParameters, ClusterReport<Set<String>>> HOT_LOCAL =
      Operation.internal("hot-topics/local", NoParameters.class, new TypeReference<>() {});

  public record TopicRequest(String topic) {}

  public record LocalRequest(String topic, long evenBytes) {}

  /// @param unavailable why a broker's partitions are missing, by broker id
  public record Traffic(List<TopicTraffic> topics, SortedMap<Integer, String> unavailable) {}

  private TrafficOperations() {}
}
