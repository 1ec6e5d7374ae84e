package io.millrace.console.records.schema;

import static io.millrace.metadata.json.PlainJson.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.console.records.schema.RegisteredSchema.Reference;
import io.millrace.network.http.OutboundHttp;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A schema registry that speaks Confluent's REST API. Thread-safe.
final class SchemaRegistry {

  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final int MOST_BYTES = 8 << 20;

  /// Statuses that concern one schema. They must not suspend the lookups of other schemas.
  private static final Set<Integer> NO_SCHEMA = Set.of(400, 403, 404, 422);

  private final RegistrySettings settings;
  private final OutboundHttp http = new OutboundHttp(null, TIMEOUT, TIMEOUT, MOST_BYTES);

  /// The index of the URL that responded last.
  private volatile int current;

  SchemaRegistry(RegistrySettings settings) {
    this.settings = settings;
  }

  /// @return null where there is none with this number
  @Nullable RegisteredSchema schema(long id) throws IOException, InterruptedException {
    return schema("schemas/ids/" + id);
  }

  @Nullable RegisteredSchema schema(UUID guid) throws IOException, InterruptedException {
    return schema("schemas/guids/" + guid);
  }

  /// @return null where there is no such version
  @Nullable RegisteredSchema schema(String subject, String version)
      throws IOException, InterruptedException {
    return schema("subjects/" + encoded(subject) + "/versions/" + encoded(version));
  }

  /// Only Apicurio's own API resolves global ids. It is served beside `/apis/ccompat/vN/`.
  @Nullable RegisteredSchema avroByGlobalId(long id) throws IOException, InterruptedException {
    boolean apicurio = settings.urls().getFirst().getPath().contains("/apis/ccompat/");
    byte[] text =
        apicurio ? fetch("../../registry/v2/ids/globalIds/" + id + "?dereference=true") : null;
    return text == null
        ? null
        : new RegisteredSchema("AVRO", new String(text, StandardCharsets.UTF_8), List.of());
  }

  /// Versions of a subject; none where there is no such subject.
  List<Integer> versions(String subject) throws IOException, InterruptedException {
    JsonNode answer = get("subjects/" + encoded(subject) + "/versions");
    List<Integer> versions = new ArrayList<>();
    if (answer != null) {
      answer.forEach(version -> versions.add(version.asInt()));
    }
    return versions;
  }

  private @Nullable RegisteredSchema schema(String path) throws IOException, InterruptedException {
    JsonNode answer = get(path);
    if (answer == null) {
      return null;
    }
    String type = answer.path("schemaType").asText("AVRO");
    if (type.equals("PROTOBUF")) {
      // The text of a .proto file would need a compiler.
      answer = get(path + "?format=serialized");
      if (answer == null) {
        return null;
      }
    }
    List<Reference> references = new ArrayList<>();
    for (JsonNode reference : answer.path("references")) {
      references.add(
          new Reference(
              reference.path("name").asText(),
              reference.path("subject").asText(),
              reference.path("version").asInt()));
    }
    return new RegisteredSchema(type, answer.path("schema").asText(), references);
  }

  private @Nullable JsonNode get(String path) throws IOException, InterruptedException {
    byte[] body = fetch(path);
    return body == null ? null : JSON.readTree(body);
  }

  /// Tries each URL once, starting with the one that responded last.
  private byte @Nullable [] fetch(String path) throws IOException, InterruptedException {
    List<URI> urls = settings.urls();
    for (int attempt = 1; ; attempt++) {
      int index = current;
      try {
        return fetch(urls.get(index).resolve(path));
      } catch (IOException e) {

        current = (index + 1) % urls.size();
        if (attempt == urls.size()) {
          throw e;
        }
      }
    }
  }

  private byte @Nullable [] fetch(URI url) throws IOException, InterruptedException {
    Map<String, String> headers = new HashMap<>();
    headers.put("Accept", "application/vnd.schemaregistry.v1+json, application/json");
    if (settings.authorization() != null) {
      headers.put("Authorization", settings.authorization());
    }
    var response = http.get(url, headers);
    if (NO_SCHEMA.contains(response.status())) {
      return null;
    }
    if (response.status() != 200) {
      throw new IOException("The schema registry returned status " + response.status());
    }
    return response.body();
  }

  private static String encoded(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
