package io.millrace.management;

import io.millrace.management.lag.ShareOffsets;
import io.millrace.metadata.config.DeadLetterSettings;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.ErrorResponses;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.peer.Leaders;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import io.millrace.spi.management.BrokerFanOut;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;

/// Refuses to set up dead letters for a group that has consumed a topic which the caller may not
/// read. This only reports the error early: partition leaders authorize every batch of letters. So
/// a request passes if the group's coordinator is unavailable.
public record DeadLetterSourceCheck(
    ApiHandler<ApiMessage> configs,
    Authorization authorization,
    BrokerFanOut brokers,
    Supplier<MetadataImage> image)
    implements ApiHandler<ApiMessage> {

  @Override
  public void handle(Request request, ApiMessage body, Responder out) {
    Map<Integer, List<String>> groups = groupsByCoordinator(request.caller(), body);
    if (groups.isEmpty()) {
      configs.handle(request, body, out);
      return;
    }
    var _ =
        ShareOffsets.read(brokers, groups)
            .thenAcceptAsync(
                offsets -> {
                  offsets.values().forEach(it -> requireRead(request.caller(), it));
                  configs.handle(request, body, out);
                },
                request.connection().loop())
            .whenComplete((_, failure) -> {
              if (failure != null) {
                out.fail(ErrorResponses.unwrap(failure));
              }
            });
  }

  private void requireRead(Caller caller, ShareOffsets offsets) {
    if (!offsets.starts().keySet().stream()
        .map(TopicPartition::topic)
        .distinct()
        .allMatch(
            topic -> authorization.allows(caller, AclOperation.READ, ResourceType.TOPIC, topic))) {
      throw new TopicAuthorizationException(
          "Setting up dead letters requires READ on all topics that the group consumes.");
    }
  }

  private Map<Integer, List<String>> groupsByCoordinator(Caller caller, ApiMessage body) {
    MetadataImage current = image.get();
    if (current.topics().getTopic(Topic.GROUP_METADATA_TOPIC_NAME) == null
        || authorization.plugin().isEmpty()) {
      return Map.of();
    }
    return groups(body)
        .filter(group ->
            authorization.allows(
                caller,
                AclOperation.ALTER_CONFIGS,
                ResourceType.GROUP,
                group,
                Authorization.Refusal.QUIET))
        .collect(
            Collectors.groupingBy(
                group -> Leaders.coordinator(current, group), TreeMap::new, Collectors.toList()));
  }

  private static Stream<String> groups(ApiMessage body) {
    if (body instanceof AlterConfigsRequestData replacement) {
      return replacement.resources().stream()
          .filter(it -> it.resourceType() == ConfigResource.Type.GROUP.id())
          .filter(group ->
              group.configs().stream()
                  .anyMatch(it -> DeadLetterSettings.enablesCopy(it.name(), it.value())))
          .map(it -> it.resourceName());
    }
    return ((IncrementalAlterConfigsRequestData) body)
        .resources().stream()
            .filter(it -> it.resourceType() == ConfigResource.Type.GROUP.id())
            .filter(group ->
                group.configs().stream()
                    .filter(it -> it.configOperation() == AlterConfigOp.OpType.SET.id())
                    .anyMatch(it -> DeadLetterSettings.enablesCopy(it.name(), it.value())))
            .map(it -> it.resourceName());
  }
}
