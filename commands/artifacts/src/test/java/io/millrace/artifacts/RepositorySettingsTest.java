package io.millrace.artifacts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each jar contains the name of its repository. A directory is the mirror of Central.
class RepositorySettingsTest {
  @TempDir Path root;
  private final ByteArrayOutputStream progress = new ByteArrayOutputStream();

  @Test
  void searchesLaterProfilesFirstAndCentralLast() throws Exception {
    publish("1", "central", "early", "first", "second", "inactive");
    publish("2", "central", "early", "second");
    publish("3", "central", "early");
    publish("4", "central", "inactive");
    String profiles =
        profile("a", repository("early", ""))
            + profile("b", repository("first", "") + repository("second", ""))
            + profile("unused", repository("inactive", ""));

    assertThat(resolve("1", profiles, "")).hasContent("first");
    assertThat(resolve("2", profiles, "")).hasContent("second");
    assertThat(resolve("3", profiles, "")).hasContent("early");
    assertThat(resolve("4", profiles, "")).hasContent("central");
    assertThat(progress.toString(StandardCharsets.UTF_8)).doesNotContain("warning");
  }

  @Test
  void snapshotsAreEnabledByDefaultAndFollowTheUpdatePolicy() throws Exception {
    publishSnapshot(1);
    assertThatThrownBy(() -> snapshot("<snapshots><enabled>false</enabled></snapshots>"))
        .hasMessageContaining("example:app");
    assertThat(snapshot("")).hasContent("build 1");

    publishSnapshot(2);
    assertThat(snapshot("<snapshots><updatePolicy>never</updatePolicy></snapshots>"))
        .hasContent("build 1");
    assertThat(snapshot("<snapshots><updatePolicy>always</updatePolicy></snapshots>"))
        .hasContent("build 2");
  }

  @Test
  void offlineUsesOnlyTheLocalRepository() throws Exception {
    publish("1", "central");
    publish("2", "central");
    resolve("1", "", "");

    assertThat(resolve("1", "", "<offline>true</offline>")).hasContent("central");
    assertThatThrownBy(() -> resolve("2", "", "<offline>true</offline>"))
        .hasMessageContaining("offline mode");
  }

  /// The server is not `localhost` or `127.0.0.1` by name, so Maven calls it external.
  @Test
  void blocksPlainHttpAndNamesARepositoryThatFails() throws Exception {
    var server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(401, -1);
          exchange.close();
        });
    server.start();
    try {
      String port = ":" + server.getAddress().getPort();
      String external = profile("a", repository("company", "http://[::ffff:127.0.0.1]" + port, ""));
      String local = profile("a", repository("company", "http://127.0.0.1" + port, ""));

      assertThatThrownBy(() -> resolve("1", external, ""))
          .hasMessageContaining("maven-default-http-blocker blocks [company]");
      assertThatThrownBy(() -> resolve("1", local, ""))
          .hasMessageContainingAll("repository company failed", "401");

      publish("1", "central");
      for (int attempt = 0; attempt < 2; attempt++) {
        assertThatThrownBy(() -> resolve("1", local, ""))
            .hasMessageContainingAll("repository company failed", "401")
            .hasMessageNotContaining("repository disk failed");
      }
      publish("1", "company");
      assertThat(resolve("1", profile("a", repository("company", "")), "")).hasContent("company");
    } finally {
      server.stop(0);
    }
  }

  @Test
  void namesTheFileAndLineOfInvalidSettings() {
    assertThatThrownBy(() -> resolve("1", "", "<offline>"))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll("settings.xml", "line");
  }

  private Path snapshot(String policy) throws IOException {
    return resolve("1-SNAPSHOT", profile("a", repository("company", policy)), "");
  }

  private Path resolve(String version, String profiles, String more) throws IOException {
    Path settings =
        Files.writeString(
            root.resolve("settings.xml"),
            """
            <settings><localRepository>%s</localRepository>%s<profiles>%s</profiles>
              <activeProfiles><activeProfile>b</activeProfile><activeProfile>a</activeProfile></activeProfiles>
              <mirrors><mirror><id>disk</id><mirrorOf>central</mirrorOf><url>%s</url></mirror></mirrors>
            </settings>
            """
                .formatted(root.resolve("local"), more, profiles, root.resolve("central").toUri()));
    return new MavenResolver(settings, new PrintStream(progress, true, StandardCharsets.UTF_8))
        .file("example:app:" + version);
  }

  private String profile(String id, String repositories) {
    return "<profile><id>%s</id><properties><base>%s</base></properties><repositories>%s</repositories></profile>"
        .formatted(id, root.toUri(), repositories);
  }

  private static String repository(String id, String policies) {
    return repository(id, "${base}" + id, policies);
  }

  private static String repository(String id, String url, String policies) {
    return "<repository><id>%s</id><url>%s</url>%s</repository>".formatted(id, url, policies);
  }

  private void publish(String version, String... repositories) throws Exception {
    for (String repository : repositories) {
      write("%s/example/app/%s/app-%2$s.jar".formatted(repository, version), repository);
    }
  }

  private void publishSnapshot(int build) throws Exception {
    String directory = "company/example/app/1-SNAPSHOT/";
    write(directory + "app-1-20260101.000000-" + build + ".jar", "build " + build);
    write(
        directory + "maven-metadata.xml",
        """
        <metadata><versioning><lastUpdated>2026010100000%s</lastUpdated>
          <snapshot><timestamp>20260101.000000</timestamp><buildNumber>%1$s</buildNumber></snapshot>
        </versioning></metadata>
        """
            .formatted(build));
  }

  private void write(String name, String content) throws Exception {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    byte[] digest =
        MessageDigest.getInstance("SHA-1")
            .digest(Files.readAllBytes(Files.writeString(file, content)));
    Files.writeString(Path.of(file + ".sha1"), HexFormat.of().formatHex(digest));
  }
}
