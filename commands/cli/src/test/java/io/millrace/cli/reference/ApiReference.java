package io.millrace.cli.reference;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.cli.reference.Sections.Section;
import java.util.List;

/// Renders the operations of an OpenAPI document.
final class ApiReference {
  private static final List<Section> SECTIONS =
      List.of(
          new Section("Cluster links", "links/", "operate/links.md#commands"),
          new Section("Trash", "trash/", "operate/trash.md"),
          new Section("Backups", "backup", "operate/backup.md"),
          new Section("Tiered storage", "tier", "operate/tiered-storage.md#verify-and-restore"),
          new Section("Queues", "share-", "use/queues.md"),
          new Section("Cluster, topics and groups", "", "reference/management-api.md"));

  private ApiReference() {}

  static String markdown(JsonNode document) {
    var page = new Sections(SECTIONS, "operation", "kind", "parameters", "ACL", "description");
    document
        .get("paths")
        .forEachEntry((path, methods) -> {
          boolean change = methods.has("post");
          JsonNode method = methods.get(change ? "post" : "get");
          page.add(
              path.replace("/millrace/v1/", ""),
              change ? "change" : "read",
              methods
                  .at("/get/parameters")
                  .valueStream()
                  .map(ApiReference::parameter)
                  .collect(joining(", ")),
              method
                  .path("x-required-acl")
                  .asText("[see permissions](management-api.md#permissions)"),
              method.get("summary").asText());
        });
    return page.markdown();
  }

  private static String parameter(JsonNode parameter) {
    String name =
        Sections.code(parameter.get("name").asText())
            + (parameter.at("/schema/type").asText().equals("array") ? "…" : "");
    return parameter.get("required").asBoolean() ? name : "[" + name + "]";
  }
}
