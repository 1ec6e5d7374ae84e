package io.millrace.management;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.OpenApi;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.server.fuzz.FuzzedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares the OpenAPI document of a running node with the manual and with the released schemas.
/// `-Dreference.update=true` rewrites the manual's copy and records additions. It never removes a
/// recorded line, so an incompatible change still fails.
class OpenApiTest {

  private static final Path MANUAL = Path.of("../../docs/openapi.json");
  private static final Path RELEASED =
      Path.of("../../testing/acceptance/src/test/resources/releases/management-api.txt");
  private static final String SCHEMA = "/content/application~1json/schema";

  private static JsonNode served;

  @BeforeAll
  static void fetch(@TempDir Path dir) throws Exception {
    try (FuzzedNode node = new FuzzedNode(dir, 1, Map.of());
        Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + node.port()))) {
      served =
          new ManagementClient(admin, 60_000).read(OpenApi.OPERATION, new NoParameters()).get();
    }
    if (Boolean.getBoolean("reference.update")) {
      Files.writeString(MANUAL, served.toPrettyString() + "\n");
      Set<String> all = contract(served);
      all.addAll(Files.readAllLines(RELEASED));
      Files.write(RELEASED, all);
    }
  }

  @Test
  void theManualAndTheRecordingAreCurrent() throws IOException {
    String hint = "run this test with -Dreference.update=true";

    assertThat(contract(served)).as(hint).isSubsetOf(Files.readAllLines(RELEASED));
    assertThat(served.toPrettyString() + "\n").as(hint).isEqualTo(Files.readString(MANUAL));
  }

  @Test
  void releasedSchemasStayCompatible() throws IOException {
    Set<String> broken = new TreeSet<>();
    try (Stream<Path> copies =
        Files.find(RELEASED.getParent(), 2, (file, _) -> file.endsWith(RELEASED.getFileName()))) {
      for (Path copy : copies.toList()) {
        broken.addAll(Files.readAllLines(copy));
      }
    }
    broken.removeAll(contract(served));

    assertThat(broken).as("removed or changed without a new version").isEmpty();
  }

  /// One line per fact that a client relies on. A compatible change only adds lines.
  private static Set<String> contract(JsonNode document) {
    Set<String> lines = new TreeSet<>();
    document
        .get("paths")
        .forEachEntry((path, methods) ->
            methods.forEachEntry((verb, method) -> addMethod(lines, path + " " + verb, method)));
    return lines;
  }

  private static void addMethod(Set<String> lines, String prefix, JsonNode method) {
    Set<String> required = new TreeSet<>();
    for (JsonNode parameter : method.path("parameters")) {
      String name = parameter.get("name").asText();
      addSchema(lines, prefix + " query." + name, parameter.get("schema"));
      if (parameter.get("required").asBoolean()) {
        required.add(name);
      }
    }
    lines.add(
        prefix + " requires " + required + ", " + method.path("x-required-acl").asText("no ACL"));
    addSchema(lines, prefix + " body", method.at("/requestBody" + SCHEMA));
    addSchema(lines, prefix + " response", method.at("/responses/200" + SCHEMA));
  }

  private static void addSchema(Set<String> lines, String name, JsonNode schema) {
    if (schema.isMissingNode()) {
      return;
    }
    lines.add(
        name
            + " "
            + schema.path("format").asText(schema.get("type").asText())
            + (schema.has("nullable") ? " or null" : ""));
    addSchema(lines, name + "[]", schema.path("items"));
    addSchema(lines, name + ".*", schema.path("additionalProperties"));
    schema
        .path("properties")
        .forEachEntry((field, type) -> addSchema(lines, name + "." + field, type));
  }
}
