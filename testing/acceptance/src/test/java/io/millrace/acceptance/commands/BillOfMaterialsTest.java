package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

@OnlyMillrace
class BillOfMaterialsTest {
  private static final Path DISTRIBUTION =
      Suite.basedir().resolve("../../commands/cli/target/dist");

  @Test
  void itListsExactlyTheShippedJars() throws IOException {
    JsonNode bom = new ObjectMapper().readTree(DISTRIBUTION.resolve("sbom.cdx.json").toFile());
    List<String> listed =
        bom.get("components")
            .valueStream()
            .filter(component -> component.get("purl").asText().startsWith("pkg:maven/"))
            .map(component ->
                component.get("name").asText() + "-" + component.get("version").asText())
            .toList();

    assertThat(
            Suite.walk(DISTRIBUTION.resolve("lib"))
                .map(path -> path.getFileName().toString())
                .filter(name -> name.endsWith(".jar") && !name.equals("millrace.jar"))
                .map(name -> name.replaceFirst("(-linux-.*)?\\.jar$", "")))
        .hasSameElementsAs(listed);
  }

  @Test
  void eachJarShipsOnceAndNodesGetNoTestEquipment() {
    List<Path> jars =
        Suite.walk(DISTRIBUTION.resolve("lib"))
            .filter(it -> it.toString().endsWith(".jar"))
            .toList();

    assertThat(jars).map(Path::getFileName).doesNotHaveDuplicates();
    assertThat(jars)
        .filteredOn(
            it -> it.toString().matches(".*/millrace-(virtual|fuzz|simulation|benchmark)-[^/]*"))
        .hasSize(4)
        .allMatch(it -> it.getParent().endsWith("lib/tools"));
  }

  @Test
  void librariesWithoutALicenceFileAreAttributed() throws IOException {
    assertThat(Files.readString(DISTRIBUTION.resolve("THIRD-PARTY.txt")))
        .containsPattern("/re2j@.*: BSD-3-Clause\n.*The Go Authors")
        .containsPattern("/jose4j@.*: Apache-2.0")
        .containsPattern("pkg:npm/preact@.*: MIT")
        .contains("Redistributions in binary form must reproduce");
  }
}
