package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The contents of the archives. The tests in `deploy` run the image and the Debian package.
@OnlyMillrace
class PackagesTest {

  private static final Path BUILT =
      Suite.basedir().resolve("../../commands/cli/target").normalize();
  private static final Path DISTRIBUTION = BUILT.resolve("dist");

  private final Path directory = Suite.scratchDirectory("packages");

  @AfterEach
  void clean() {
    Suite.delete(directory);
  }

  @Test
  void theVersionNamesTheCommit() {
    assertThat(
            Program.of(DISTRIBUTION.resolve("bin/millrace"), "--version")
                .run()
                .expectSuccess()
                .out())
        .contains("0.9.0")
        .containsPattern(
            Files.exists(BUILT.resolve("../../../.git")) ? "commit [0-9a-f]{8}" : "commit ");
  }

  @Test
  void theArchiveWithARuntimeNeedsNoOtherJava() {
    String unpack = "tar -xzf \"$0\"/millrace_*_linux_*.tar.gz --strip-components 1";
    Program.ofSystem("sh", "dash", "-c", unpack, BUILT.toString())
        .in(directory)
        .run()
        .expectSuccess();

    assertRunsOnItsOwnRuntime(directory);
  }

  @Test
  void theDebianPackageNeedsNoOtherJava() {
    String file = BUILT.resolve("millrace.deb").toString();
    Program.ofSystem("dpkg-deb", "dpkg", "--extract", file, directory.toString())
        .run()
        .expectSuccess();

    assertRunsOnItsOwnRuntime(directory.resolve("opt/millrace"));
  }

  private void assertRunsOnItsOwnRuntime(Path home) {
    assertThat(home.resolve("runtime/lib/jspawnhelper")).isExecutable();
    Program start =
        Program.of(
            home.resolve("bin/millrace"),
            "start",
            "--set",
            "log.dirs=" + directory.resolve("data"),
            "--set",
            "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0");
    try (Program.Running node = start.with("JAVA_HOME", "").with("MILLRACE_AOT", "off").start()) {
      Await.until("the node", node::err, log -> log.contains("ready on"));
      assertThat(node.handle().info().command().orElseThrow()).endsWith("/runtime/bin/java");
      node.terminate().awaitEnd(Await.PATIENCE).expectSuccess();
    }
  }

  @Test
  void theToolsAreNotOnTheClassPathOfANode() throws IOException {
    try (JarFile jar = new JarFile(DISTRIBUTION.resolve("lib/millrace.jar").toFile())) {
      assertThat(jar.getManifest().getMainAttributes().getValue("Class-Path"))
          .contains("millrace-server")
          .doesNotContain("millrace-simulation", "millrace-benchmark", "millrace-fuzz");
    }
  }

  @Test
  void theReadmesCommandsAndLinksWorkWhereTheDistributionIsUnpacked() throws IOException {
    Program.of(DISTRIBUTION.resolve("millrace"), "--version").run().expectSuccess();

    String readme = Files.readString(DISTRIBUTION.resolve("README.md"));
    try (Stream<String> links =
        Pattern.compile("\\]\\(((?:docs/|CHANGELOG)[^)#]+)")
            .matcher(readme)
            .results()
            .map(it -> it.group(1))) {
      assertThat(links.distinct().toList())
          .isNotEmpty()
          .allSatisfy(link -> assertThat(DISTRIBUTION.resolve(link)).exists());
    }
  }
}
