package io.millrace.server.api.config;

import io.millrace.config.ConfigView;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import io.millrace.server.api.Forwarder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/// IncrementalAlterConfigs: checked here, decided by the controller; log levels are changed right
/// here.
public final class IncrementalAlterConfigsHandler
    implements ApiHandler<IncrementalAlterConfigsRequestData> {

  private final ConfigChanges changes;
  private final Forwarder forwarder;
  private final Authorization authorization;
  private final BrokerLoggers loggers;

  public IncrementalAlterConfigsHandler(
      ConfigView configs, Forwarder forwarder, Authorization authorization, BrokerLoggers loggers) {
    this.changes = new ConfigChanges(configs, authorization);
    this.forwarder = forwarder;
    this.authorization = authorization;
    this.loggers = loggers;
  }

  /// Certificates are read to judge them.
  public static boolean readsFiles(IncrementalAlterConfigsRequestData body) {
    return body.resources().stream()
        .filter(resource -> resource.resourceType() == ConfigResource.Type.BROKER.id())
        .flatMap(resource -> resource.configs().stream())
        .anyMatch(config -> config.name().contains(".ssl."));
  }

  @Override
  public void handle(Request request, IncrementalAlterConfigsRequestData body, Responder out) {
    ResourceResults<AlterConfigsResource> resources =
        new ResourceResults<>(body.resources(), IncrementalAlterConfigsHandler::key);
    resources.check(resource -> {
      check(request.caller(), resource);
      if (resource.resourceType() == ConfigResource.Type.BROKER_LOGGER.id()) {
        resources.decide(
            resource,
            loggers.apply(
                authorization.allowsOnCluster(request.caller(), AclOperation.ALTER_CONFIGS),
                body.validateOnly(),
                resource));
      }
    });
    IncrementalAlterConfigsRequestData rest =
        new IncrementalAlterConfigsRequestData().setValidateOnly(body.validateOnly());
    resources.undecided().forEach(resource -> rest.resources().mustAdd(resource.duplicate()));
    resources.decideRest(
        forwarder,
        request,
        rest,
        new IncrementalAlterConfigsResponseData(),
        out,
        decided -> answer(resources, (IncrementalAlterConfigsResponseData) decided));
  }

  private void check(Caller caller, AlterConfigsResource resource) {
    List<String> names = resource.configs().stream().map(AlterableConfig::name).toList();
    ConfigChanges.requireDistinct(names);
    resource.configs().forEach(config -> ConfigChanges.operation(config.configOperation()));
    ConfigChanges.requireNoNulls(
        resource.configs().stream()
            .filter(
                config -> config.configOperation() != OpType.DELETE.id() && config.value() == null)
            .map(AlterableConfig::name)
            .toList());
    switch (ConfigResource.Type.forId(resource.resourceType())) {
      case BROKER -> {
        changes.requireMayAlterBrokers(caller);
        if (!resource.resourceName().isEmpty()) {
          changes.requireThisNode(resource.resourceName());
        }
        changes.checkBroker(
            caller, key(resource), changes.applied(key(resource), resource.configs()));
      }
      case BROKER_LOGGER, TOPIC, CLIENT_METRICS, GROUP -> {
        // Checked where they are applied.
      }
      case UNKNOWN ->
          throw new InvalidRequestException("Unknown resource type " + resource.resourceType());
    }
  }

  private static ConfigResource key(AlterConfigsResource resource) {
    return new ConfigResource(
        ConfigResource.Type.forId(resource.resourceType()), resource.resourceName());
  }

  private static IncrementalAlterConfigsResponseData answer(
      ResourceResults<AlterConfigsResource> resources,
      IncrementalAlterConfigsResponseData decided) {
    Map<ConfigResource, ApiError> results = new LinkedHashMap<>();
    decided
        .responses()
        .forEach(response ->
            results.put(
                new ConfigResource(
                    ConfigResource.Type.forId(response.resourceType()), response.resourceName()),
                new ApiError(Errors.forCode(response.errorCode()), response.errorMessage())));
    IncrementalAlterConfigsResponseData answer = new IncrementalAlterConfigsResponseData();
    resources.answer(
        results,
        (resource, result) ->
            answer
                .responses()
                .add(
                    new AlterConfigsResourceResponse()
                        .setResourceType(resource.resourceType())
                        .setResourceName(resource.resourceName())
                        .setErrorCode(result.error().code())
                        .setErrorMessage(result.message())));
    return answer;
  }
}
