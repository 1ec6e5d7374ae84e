package io.millrace.acceptance.releases;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Today's chart accepts the values of the latest release, and gives them the same effect. That
/// includes names, selectors, volume claims and the cluster id, which an upgrade must not change.
@OnlyMillrace
class ChartValuesTest {
  static final String DEFAULTS = "chart-defaults.yaml";
  static final String RENDERED = "chart.txt";

  /// Scripts, probes and comments are the chart's implementation.
  private static final Pattern INTERNAL =
      Pattern.compile("/data/(admin|pre-stop|start)=|checksum/|Probe/|/lifecycle/|/command/|=#|=$");

  @Test
  void releasedValuesKeepTheirEffect() throws IOException {
    Release release = Release.latest();
    List<String> missing = new ArrayList<>(Files.readAllLines(release.file(RENDERED)));
    // Without image.tag, a chart selects the image of its own version.
    String version =
        new YAMLMapper()
            .readTree(chart().resolve("Chart.yaml").toFile())
            .path("appVersion")
            .asText();
    missing.replaceAll(line ->
        line.replaceFirst("^(StatefulSet/plain-.*/image=millrace:)[\\d.]+$", "$1" + version));
    missing.removeAll(render(release));
    assertThat(missing).isEmpty();
  }

  static Path chart() {
    return Millrace.libraries().resolveSibling("helm/millrace");
  }

  /// Renders one installation with the release's defaults, and one that changes them.
  static List<String> render(Release release) throws IOException {
    List<String> lines = new ArrayList<>(render("plain", release.file(DEFAULTS)));
    lines.addAll(render("custom", release.file("files/values.yaml")));
    return lines;
  }

  private static List<String> render(String name, Path values) throws IOException {
    String yaml =
        Program.ofSystem(
                "helm",
                "kubernetes-helm",
                "template",
                name,
                chart().toString(),
                "--namespace=streams",
                "--set=image.repository=millrace",
                // The upgrade step of release 0.9.
                "--set=auth.allowUnauthenticated=true",
                "--values=" + values)
            .run()
            .expectSuccess()
            .out();
    try (var resources = new YAMLMapper().readerFor(JsonNode.class).<JsonNode>readValues(yaml)) {
      return resources.readAll().stream()
          .flatMap(it ->
              Leaves.of(it.path("kind").asText() + "/" + it.at("/metadata/name").asText(), it))
          .filter(INTERNAL.asPredicate().negate())
          .toList();
    }
  }
}
