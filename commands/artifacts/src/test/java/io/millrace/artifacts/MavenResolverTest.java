package io.millrace.artifacts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Resolves from a repository on disk, which the settings declare as the mirror of all others.
class MavenResolverTest {
  @TempDir Path root;
  private final ByteArrayOutputStream progress = new ByteArrayOutputStream();
  private MavenResolver resolver;
  private Path target;

  @BeforeEach
  void createMirror() throws Exception {
    publish(
        "app",
        dependency("library", "runtime")
            + dependency("absent", "test")
            + dependency("container", "provided"));
    publish("library", "");
    Path settings =
        Files.writeString(
            root.resolve("settings.xml"),
            """
            <settings><localRepository>%s</localRepository><mirrors>
              <mirror><id>company</id><mirrorOf>*</mirrorOf><url>%s</url></mirror>
            </mirrors></settings>
            """
                .formatted(root.resolve("local"), root.resolve("mirror").toUri()));
    resolver = new MavenResolver(settings, new PrintStream(progress, true, StandardCharsets.UTF_8));
    target = root.resolve("cache/app");
  }

  @Test
  void copiesRuntimeDependenciesFromTheMirror() throws IOException {
    resolver.copy(List.of("example:app:1"), target);
    resolver.copy(List.of("example:app:1"), target);

    assertThat(target.toFile().list()).containsExactlyInAnyOrder("app-1.jar", "library-1.jar");
    assertThat(target.getParent().toFile().list()).containsExactly("app");
    assertThat(progress.toString(StandardCharsets.UTF_8)).containsOnlyOnce("library-1.jar");
    assertThat(resolver.file("example:library:1")).hasContent("library");
  }

  @Test
  void rejectsACorruptJar() throws IOException {
    Files.writeString(root.resolve("mirror/example/library/1/library-1.jar"), "truncated");

    assertThatThrownBy(() -> resolver.copy(List.of("example:app:1"), target))
        .hasMessageContaining("Checksum validation failed");
    assertThat(target).doesNotExist();
  }

  @Test
  void namesAMissingArtifactAndFindsItOnceItIsPublished() throws Exception {
    assertThatThrownBy(() -> resolver.copy(List.of("example:late:1"), target))
        .hasMessageContaining("example:late");

    publish("late", "");
    resolver.copy(List.of("example:late:1"), target);
    assertThat(target.resolve("late-1.jar")).exists();
  }

  private static String id(String name) {
    return "<groupId>example</groupId><artifactId>" + name + "</artifactId><version>1</version>";
  }

  private static String dependency(String name, String scope) {
    return "<dependency>" + id(name) + "<scope>" + scope + "</scope></dependency>";
  }

  private void publish(String name, String dependencies) throws Exception {
    Path directory = Files.createDirectories(root.resolve("mirror/example/" + name + "/1"));
    String pom =
        "<project><modelVersion>4.0.0</modelVersion>%s<dependencies>%s</dependencies></project>"
            .formatted(id(name), dependencies);
    for (var file : Map.of("-1.pom", pom, "-1.jar", name).entrySet()) {
      Path written = Files.writeString(directory.resolve(name + file.getKey()), file.getValue());
      byte[] digest = MessageDigest.getInstance("SHA-1").digest(Files.readAllBytes(written));
      Files.writeString(Path.of(written + ".sha1"), HexFormat.of().formatHex(digest));
    }
  }
}
