package io.millrace.server.api.controller;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.RequestParser;
import io.millrace.admin.link.CopiedSettings;
import io.millrace.admin.link.LinkSpec;
import io.millrace.metadata.link.LinkStore;
import io.millrace.metadata.link.LinkedTopic;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Refuses clients' changes to the partition count of a mirror and to the settings that its link
/// copies. This includes the mirrors of a deleted link, which a new link can adopt.
public record MirrorGuard(Supplier<MetadataImage> images) {
  /// The part of a stored link that the controller reads.
  public record StoredLink(LinkSpec spec) {}

  public ApiError checkNewPartitions(String topic) {
    return LinkedTopic.of(images.get(), topic) instanceof LinkedTopic linked && linked.isMirror()
        ? refusal(topic, linked, "Add partitions")
        : ApiError.NONE;
  }

  /// AlterConfigs, which also deletes the settings that it omits.
  public ApiError checkReplacement(ConfigResource resource, Map<String, String> values) {
    return check(
        resource,
        current ->
            Stream.concat(current.keySet().stream(), values.keySet().stream())
                .filter(key -> !Objects.equals(current.get(key), values.get(key))));
  }

  /// IncrementalAlterConfigs.
  public ApiError checkOperations(
      ConfigResource resource, Map<String, Map.Entry<AlterConfigOp.OpType, String>> operations) {
    return check(
        resource,
        current ->
            operations.entrySet().stream()
                .filter(it -> changes(it.getValue(), current.get(it.getKey())))
                .map(Map.Entry::getKey));
  }

  private static boolean changes(
      Map.Entry<AlterConfigOp.OpType, String> operation, @Nullable String current) {
    return switch (operation.getKey()) {
      case SET -> !Objects.equals(current, operation.getValue());
      case DELETE -> current != null;
      case APPEND, SUBTRACT -> true;
    };
  }

  private ApiError check(
      ConfigResource resource, Function<Map<String, String>, Stream<String>> changedKeys) {
    MetadataImage image = images.get();
    if (resource.type() != ConfigResource.Type.TOPIC
        || !(LinkedTopic.of(image, resource.name()) instanceof LinkedTopic linked)
        || !linked.isMirror()) {
      return ApiError.NONE;
    }
    List<String> excluded =
        LinkStore.get(image, LinkStore.LINKS_TABLE, linked.link()) instanceof String json
            ? ApiJson.read(StoredLink.class, json).spec().settingsExclude()
            : List.of();
    return changedKeys
        .apply(image.configs().configMapForResource(resource))
        .filter(key -> CopiedSettings.includes(key, excluded))
        .min(Comparator.naturalOrder())
        .map(key -> refusal(resource.name(), linked, "Change " + RequestParser.quote(key)))
        .orElse(ApiError.NONE);
  }

  private static ApiError refusal(String topic, LinkedTopic linked, String action) {
    return new ApiError(
        Errors.POLICY_VIOLATION,
        "Topic "
            + topic
            + " is a mirror of link "
            + linked.link()
            + ". "
            + action
            + " at the source, or make the topic writable first.");
  }
}
