package io.millrace.admin.api;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.admin.api.Operation.NoParameters;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.List;

/// Describes operations as an OpenAPI 3.0 document.
public final class OpenApi {

  public static final Operation<NoParameters, ObjectNode> OPERATION =
      new Operation<>(
          "openapi",
          1,
          Operation.Kind.READ,
          "This broker's OpenAPI document.",
          NoParameters.class,
          new TypeReference<>() {},
          null);

  private record ErrorBody(String error) {}

  private OpenApi() {}

  /// Omits internal operations, which are not served over HTTP.
  public static ObjectNode of(Collection<Operation<?, ?>> operations) {
    ObjectNode document = ApiJson.MAPPER.createObjectNode().put("openapi", "3.0.3");
    document.putObject("info").put("title", "Millrace management API").put("version", "1");
    ArrayNode security = document.putArray("security");
    ObjectNode paths = document.putObject("paths");
    for (Operation<?, ?> operation : operations) {
      if (operation.kind() != Operation.Kind.INTERNAL) {
        describe(operation, paths.putObject(operation.path()));
      }
    }
    for (String scheme : List.of("basic", "bearer")) {
      security.addObject().putArray(scheme);
      document
          .withObject("/components/securitySchemes")
          .putObject(scheme)
          .put("type", "http")
          .put("scheme", scheme);
    }
    content(
        document.withObject("/components/responses/Error").put("description", "The call failed."),
        JsonSchemas.ofResponse(new TypeReference<ErrorBody>() {}));
    return document;
  }

  private static void describe(Operation<?, ?> operation, ObjectNode path) {
    boolean change = operation.kind() == Operation.Kind.CHANGE;
    ObjectNode request = JsonSchemas.ofRequest(operation.request());
    ObjectNode get = method(operation, path.putObject("get"), change ? "plan" : "get");
    for (RecordComponent component : operation.request().getRecordComponents()) {
      String name = ApiJson.fieldName(component);
      parameter(
          get, name, RequestParser.isRequired(component), request.path("properties").path(name));
    }
    if (change) {
      get.put("summary", "Returns the plan of the POST, and changes nothing.");
      ObjectNode post = method(operation, path.putObject("post"), "apply");
      parameter(
          post,
          KafkaTransport.CHANGE_ID,
          true,
          JsonSchemas.typed("string")
              .put("description", "Unique to this change, and the same for each retry."));
      content(post.putObject("requestBody").put("required", true), request);
    }
  }

  private static ObjectNode method(Operation<?, ?> operation, ObjectNode method, String verb) {
    method.put("operationId", verb + "-" + operation.name() + "-v" + operation.version());
    method.put("summary", operation.summary());
    Operation.Permission<?> permission = operation.permission();
    if (permission != null) {
      method.put("x-required-acl", permission.operation() + " on " + permission.type());
    }
    ObjectNode responses = method.putObject("responses");
    content(
        responses.putObject("200").put("description", "Success."),
        JsonSchemas.ofResponse(operation.response()));
    responses.putObject("default").put("$ref", "#/components/responses/Error");
    return method;
  }

  private static void parameter(ObjectNode method, String name, boolean required, JsonNode schema) {
    method
        .withArrayProperty("parameters")
        .addObject()
        .put("name", name)
        .put("in", "query")
        .put("required", required)
        .set("schema", schema);
  }

  private static void content(ObjectNode parent, ObjectNode schema) {
    parent.putObject("content").putObject("application/json").set("schema", schema);
  }
}
