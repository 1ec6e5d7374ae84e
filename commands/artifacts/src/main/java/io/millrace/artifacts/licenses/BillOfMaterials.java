package io.millrace.artifacts.licenses;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A CycloneDX document from Maven, which the build edits to match the packages.
record BillOfMaterials(JsonNode json) {

  record Component(JsonNode json) {
    private static final Pattern CLASSIFIER = Pattern.compile("[?&]classifier=([^&]+)");

    String name() {
      return json.path("name").asText();
    }

    String purl() {
      return json.path("purl").asText();
    }

    List<String> licenses() {
      return json.path("licenses").findValuesAsText("id");
    }

    /// Empty unless this is a Maven artifact.
    Optional<String> jarName() {
      if (!purl().startsWith("pkg:maven/")) {
        return Optional.empty();
      }
      Matcher classifier = CLASSIFIER.matcher(purl());
      String suffix = classifier.find() ? "-" + classifier.group(1) : "";
      return Optional.of(name() + "-" + json.path("version").asText() + suffix + ".jar");
    }
  }

  List<Component> components() {
    return json.path("components").valueStream().map(Component::new).toList();
  }

  /// Adds the production dependencies of a `package-lock.json`.
  void addNpmPackages(JsonNode lockFile) {
    for (Map.Entry<String, JsonNode> entry : lockFile.path("packages").properties()) {
      JsonNode locked = entry.getValue();
      if (entry.getKey().isEmpty() || locked.path("dev").asBoolean()) {
        continue;
      }
      String name = entry.getKey().replaceFirst(".*node_modules/", "");
      String version = locked.required("version").asText();
      String purl = "pkg:npm/" + name.replace("@", "%40") + "@" + version;
      ObjectNode component = json.withArrayProperty("components").addObject();
      component.put("type", "library").put("name", name).put("version", version);
      component.put("bom-ref", purl).put("purl", purl);
      ObjectNode license = component.putArray("licenses").addObject().putObject("license");
      license.put("id", locked.required("license").asText());
    }
  }

  /// Removes the licence texts that each component repeats, and returns them by SPDX identifier.
  Map<String, String> extractLicenseTexts() {
    Map<String, String> texts = new HashMap<>();
    for (JsonNode license : json.findValues("license")) {
      JsonNode text = ((ObjectNode) license).remove("text");
      if (text != null) {
        byte[] content = Base64.getDecoder().decode(text.required("content").asText());
        texts.put(license.required("id").asText(), new String(content, StandardCharsets.UTF_8));
      }
    }
    return texts;
  }
}
