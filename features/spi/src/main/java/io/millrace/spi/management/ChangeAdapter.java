package io.millrace.spi.management;

import io.millrace.admin.api.KafkaTransport;
import io.millrace.admin.api.Operation;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.ErrorResponses;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.ApiMessage;

/// Serves changes through IncrementalAlterConfigs, as [KafkaTransport] specifies. Other requests go
/// to the regular handler.
public record ChangeAdapter(ApiHandler<ApiMessage> configs, OperationDispatcher dispatcher)
    implements ApiHandler<ApiMessage> {

  @Override
  public void handle(Request request, ApiMessage body, Responder out) {
    var all = (IncrementalAlterConfigsRequestData) body;
    if (all.resources().stream().noneMatch(ChangeAdapter::isOperation)) {
      configs.handle(request, body, out);
      return;
    }
    if (all.resources().size() > 1) {
      throw new InvalidRequestException(
          "A management change must be the only resource of its request.");
    }
    AlterConfigsResource resource = all.resources().iterator().next();
    Operation<?, ?> operation = dispatcher.registry().operation(resource.resourceName());
    Map<String, String> entries = entries(resource);
    String id = entries.getOrDefault(KafkaTransport.CHANGE_ID, "");
    String parameters = entries.getOrDefault(KafkaTransport.CHANGE_REQUEST, "");
    CompletionStage<String> result =
        all.validateOnly()
            ? dispatcher.readJson(request.caller(), operation, parameters)
            : dispatcher.applyJson(request.caller(), operation, id, parameters);
    result.whenComplete((_, failure) -> {
      if (failure == null) {
        out.respond(success(resource));
      } else {
        out.fail(ErrorResponses.unwrap(failure));
      }
    });
  }

  private static boolean isOperation(AlterConfigsResource resource) {
    return resource.resourceType() == ConfigResource.Type.TOPIC.id()
        && resource.resourceName().startsWith(Operation.PREFIX);
  }

  private static Map<String, String> entries(AlterConfigsResource resource) {
    Map<String, String> entries = new HashMap<>();
    for (var entry : resource.configs()) {
      boolean known =
          entry.name().equals(KafkaTransport.CHANGE_ID)
              || entry.name().equals(KafkaTransport.CHANGE_REQUEST);
      if (!known
          || entry.value() == null
          || entry.configOperation() != AlterConfigOp.OpType.SET.id()) {
        throw new InvalidRequestException(
            "A management change sets only the entries 'id' and 'request'.");
      }
      entries.put(entry.name(), entry.value());
    }
    return entries;
  }

  private static ApiMessage success(AlterConfigsResource resource) {
    return new IncrementalAlterConfigsResponseData()
        .setResponses(
            List.of(
                new AlterConfigsResourceResponse()
                    .setResourceType(resource.resourceType())
                    .setResourceName(resource.resourceName())));
  }
}
