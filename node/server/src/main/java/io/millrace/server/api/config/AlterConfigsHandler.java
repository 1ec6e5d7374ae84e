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
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/// AlterConfigs, the old form that replaces all settings of a resource: checked here, decided by
/// the controller.
public final class AlterConfigsHandler implements ApiHandler<AlterConfigsRequestData> {

  private final ConfigChanges changes;
  private final Forwarder forwarder;

  public AlterConfigsHandler(ConfigView configs, Forwarder forwarder, Authorization authorization) {
    this.changes = new ConfigChanges(configs, authorization);
    this.forwarder = forwarder;
  }

  /// Certificates are read to judge them.
  public static boolean readsFiles(AlterConfigsRequestData body) {
    return body.resources().stream()
        .filter(resource -> resource.resourceType() == ConfigResource.Type.BROKER.id())
        .flatMap(resource -> resource.configs().stream())
        .anyMatch(config -> config.name().contains(".ssl."));
  }

  @Override
  public void handle(Request request, AlterConfigsRequestData body, Responder out) {
    ResourceResults<AlterConfigsResource> resources =
        new ResourceResults<>(body.resources(), AlterConfigsHandler::key);
    resources.check(resource -> check(request.caller(), resource));
    AlterConfigsRequestData rest =
        new AlterConfigsRequestData().setValidateOnly(body.validateOnly());
    resources.undecided().forEach(resource -> rest.resources().mustAdd(resource.duplicate()));
    resources.decideRest(
        forwarder,
        request,
        rest,
        new AlterConfigsResponseData(),
        out,
        decided -> answer(resources, (AlterConfigsResponseData) decided));
  }

  private void check(Caller caller, AlterConfigsResource resource) {
    List<String> names = resource.configs().stream().map(AlterableConfig::name).toList();
    ConfigChanges.requireDistinct(names);
    ConfigChanges.requireNoNulls(
        resource.configs().stream()
            .filter(config -> config.value() == null)
            .map(AlterableConfig::name)
            .toList());
    switch (ConfigResource.Type.forId(resource.resourceType())) {
      case BROKER -> {
        changes.requireMayAlterBrokers(caller);
        Map<String, String> proposed = new LinkedHashMap<>();
        resource.configs().forEach(config -> proposed.put(config.name(), config.value()));
        changes.checkBroker(caller, key(resource), proposed);
      }
      case TOPIC, CLIENT_METRICS, GROUP -> {
        // The controller checks these.
      }
      case BROKER_LOGGER, UNKNOWN ->
          throw new InvalidRequestException("Unknown resource type " + resource.resourceType());
    }
  }

  private static ConfigResource key(AlterConfigsResource resource) {
    return new ConfigResource(
        ConfigResource.Type.forId(resource.resourceType()), resource.resourceName());
  }

  private static AlterConfigsResponseData answer(
      ResourceResults<AlterConfigsResource> resources, AlterConfigsResponseData decided) {
    Map<ConfigResource, ApiError> results = new LinkedHashMap<>();
    decided
        .responses()
        .forEach(response ->
            results.put(
                new ConfigResource(
                    ConfigResource.Type.forId(response.resourceType()), response.resourceName()),
                new ApiError(Errors.forCode(response.errorCode()), response.errorMessage())));
    AlterConfigsResponseData answer = new AlterConfigsResponseData();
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
