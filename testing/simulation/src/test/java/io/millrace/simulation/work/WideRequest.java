package io.millrace.simulation.work;

import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/// Builds a request of any API from its schema. It names the largest topic and group of a
/// [LargeNode], and that many of the topic's partitions.
///
/// @param partitions [#UNFILTERED] leaves out all filters, which requests everything
record WideRequest(ApiKeys api, TopicIdPartition topic, int partitions) {
  static final int UNFILTERED = 0;

  ApiMessage build() {
    try {
      return (ApiMessage) struct(api.messageType.newRequest().getClass(), 0);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot build " + api, e);
    }
  }

  private Object struct(Class<?> type, int index) throws ReflectiveOperationException {
    Object struct = type.getConstructor().newInstance();
    Schema schema = ((Schema[]) type.getField("SCHEMAS").get(null))[api.latestVersion(false)];
    for (Field field : type.getDeclaredFields()) {
      String name = field.getName().replaceAll("([A-Z])", "_$1").toLowerCase(Locale.ROOT);
      if (schema.get(name) instanceof BoundField declared) {
        field.setAccessible(true);
        if (declared.def.type.isNullable() && partitions == UNFILTERED) {
          field.set(struct, null);
        } else if (declared.def.type.isArray()) {
          field.set(struct, list(field, name));
        } else if (value(field.getType(), name, index) instanceof Object value) {
          field.set(struct, value);
        }
      }
    }
    return struct;
  }

  @SuppressWarnings("unchecked")
  private Collection<Object> list(Field field, String name) throws ReflectiveOperationException {
    boolean plain = field.getType() == List.class;
    Type generic = plain ? field.getGenericType() : field.getType().getGenericSuperclass();
    var element = (Class<?>) ((ParameterizedType) generic).getActualTypeArguments()[0];
    var list =
        plain
            ? new ArrayList<>()
            : (Collection<Object>) field.getType().getConstructor().newInstance();
    int size = name.startsWith("partition") ? Math.max(1, partitions) : 1;
    for (int i = 0; i < size && !name.contains("filter"); i++) {
      Object value =
          Message.class.isAssignableFrom(element) ? struct(element, i) : value(element, name, i);
      if (value != null) {
        list.add(value);
      }
    }
    return list;
  }

  /// Null keeps the default.
  private @Nullable Object value(Class<?> type, String name, int index) {
    if (type == String.class) {
      if (name.matches("groups?(_ids?|_names)?|coordinator_keys|transactional_ids?")) {
        return LargeNode.GROUP;
      }
      return name.matches("(.*_)?(name|topic)s?|member_id") ? topic.topic() : null;
    }
    return switch (name) {
      case "topic_id" -> topic.topicId();
      case "partition", "partitions", "partition_index", "partition_indexes" -> index;
      case "resource_type" -> ConfigResource.Type.TOPIC.id();
      case "resource_type_filter", "pattern_type_filter", "operation", "permission_type" ->
          AclOperation.ANY.code();
      case "partition_max_bytes" -> 1 << 20;
      case "replica_id" -> -1;
      case "timestamp" -> ListOffsetsRequest.LATEST_TIMESTAMP;
      case "timeout_ms", "session_timeout_ms", "transaction_timeout_ms" -> 10_000;
      default -> null;
    };
  }
}
