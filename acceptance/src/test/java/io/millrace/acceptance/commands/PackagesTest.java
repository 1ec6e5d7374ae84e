package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// What a distribution brings beside the command: the Debian package and the container file, as far
/// as both can be tried without installing one or running an engine.
@OnlyMillrace
class PackagesTest {

  private static final Path BUILT = Suite.basedir().resolve("../cli/target").normalize();
  private static final Path DISTRIBUTION = BUILT.resolve("dist");

  private final Path directory = Suite.scratchDirectory("packages");

  @AfterEach
  void clean() {
    Suite.delete(directory);
  }

  @Test
  void theDebianPackageHoldsARunningCommandAndItsService() throws IOException {
    Path packed = BUILT.resolve("millrace.deb");
    Program.ofSystem("dpkg-deb", "dpkg", "-x", packed.toString(), directory.toString())
        .run()
        .expectSuccess();
    Path control = directory.resolve("control");
    Program.ofSystem("dpkg-deb", "dpkg", "-e", packed.toString(), control.toString())
        .run()
        .expectSuccess();

    assertThat(
            Program.of(directory.resolve("opt/millrace/bin/millrace"), "--version")
                .run()
                .expectSuccess()
                .out())
        .contains("0.1.0")
        .containsPattern(
            Files.exists(BUILT.resolve("../../.git")) ? "commit [0-9a-f]{8}" : "commit ");
    assertRunsOnItsOwnRuntime(directory.resolve("opt/millrace"));
    assertThat(Files.readSymbolicLink(directory.resolve("usr/bin/millrace")))
        .isEqualTo(Path.of("/opt/millrace/bin/millrace"));
    String unit = Files.readString(directory.resolve("lib/systemd/system/millrace.service"));
    assertThat(unit.lines()).contains("StateDirectoryMode=0750", "UMask=0027");
    Matcher start = Pattern.compile("ExecStart=/(\\S+) start -c /(\\S+)").matcher(unit);
    assertThat(start.find()).isTrue();
    assertThat(directory.resolve(start.group(1))).isExecutable();
    assertThat(directory.resolve(start.group(2))).exists();
    assertThat(Files.readString(control.resolve("conffiles")).strip())
        .isEqualTo("/" + start.group(2));
    for (String script : List.of("postinst", "prerm", "postrm")) {
      Program.ofSystem("/bin/sh", "dash", "-n", control.resolve(script).toString())
          .run()
          .expectSuccess();
    }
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
  void theContainersNodeServesOnThePublishedPort() throws IOException {
    String steps = Files.readString(DISTRIBUTION.resolve("container/Containerfile"));
    assertThat(DISTRIBUTION.resolve("container/server.properties")).exists();
    assertThat(steps).contains("COPY container/server.properties /etc/millrace/server.properties");
    assertThat(steps).contains("ENTRYPOINT [\"/opt/millrace/container/entrypoint\"]");

    List<Integer> ports = FreePorts.choose(3);
    String client = "127.0.0.1:" + ports.get(0);
    try (Program.Running node =
        Millrace.command(
                "start",
                "-c",
                DISTRIBUTION.resolve("container/server.properties").toString(),
                "--set",
                "log.dirs=" + directory,
                "--set",
                "listeners=PLAINTEXT://0.0.0.0:%d,CONTROLLER://127.0.0.1:%d"
                    .formatted(ports.get(0), ports.get(1)),
                "--set",
                "advertised.listeners=PLAINTEXT://localhost:" + ports.get(0),
                "--set",
                "metrics.listener=:" + ports.get(2))
            .start()) {
      try (Admin admin = Millrace.admin(client)) {
        Await.until("the node", () -> admin.describeCluster().nodes().get(), it -> !it.isEmpty());
      }
      assertThat(node.terminate().awaitEnd(Duration.ofSeconds(30)).exitCode()).isIn(0, 143);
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
        Pattern.compile("\\]\\((docs/[^)#]+)").matcher(readme).results().map(it -> it.group(1))) {
      assertThat(links.distinct().toList())
          .isNotEmpty()
          .allSatisfy(link -> assertThat(DISTRIBUTION.resolve(link)).exists());
    }
  }
}
