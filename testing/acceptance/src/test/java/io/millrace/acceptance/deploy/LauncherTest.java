package io.millrace.acceptance.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Smoke;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The JVM options and environment variables that reach a node.
@OnlyMillrace
class LauncherTest {
  @TempDir Path directory;

  @Smoke
  @ParameterizedTest
  @CsvSource({
    "MILLRACE_OPTS, -Xmx6g, G1, MaxHeapSize=6442450944",
    "MILLRACE_OPTS, -Xmx2g, G1, MaxNewSize=268435456",
    "MILLRACE_OPTS, -Xmx2g, G1, -G1UseConcRefinement",
    "JAVA_TOOL_OPTIONS, -Xmx2g -XX:MaxGCPauseMillis=50, G1, MaxGCPauseMillis=50",
    "MILLRACE_OPTS, -Xmx6g -Xmx32m, Serial, MaxHeapSize=33554432",
    "MILLRACE_OPTS, -Xmx256m -XX:-UseSerialGC, G1, MaxHeapSize=268435456",
    "MILLRACE_OPTS, @jvm.options, Parallel, MaxHeapSize=1073741824",
    "JAVA_TOOL_OPTIONS, -XX:+UseG1GC -Xmx256m, G1, MaxHeapSize=268435456",
    "JAVA_TOOL_OPTIONS, -XX:MaxRAM=8g -XX:MaxRAMPercentage=75, G1, MaxHeapSize=6442450944",
    "JDK_JAVA_OPTIONS, -XX:+UseZGC -XX:MaxDirectMemorySize=1m, Z, MaxDirectMemorySize=1048576",
    "_JAVA_OPTIONS, -XX:MaxHeapSize=1073741824, G1, MaxHeapSize=1073741824",
    "KAFKA_HEAP_OPTS, -Xms512M -Xmx512M, Serial, InitialHeapSize=536870912",
    "KAFKA_OPTS, -Xmx1G -XX:+UseSerialGC, Serial, MaxHeapSize=1073741824"
  })
  void theCollectorFollowsTheHeapAndTheUser(
      String variable, String options, String collector, String size) throws IOException {
    Files.writeString(
        directory.resolve("jvm.options"), "# -Xmx1m\r\n-Xmx1g\r\n-XX:+UseParallelGC\r\n");
    Program start =
        Millrace.command("start", "--from-env")
            .in(directory)
            .with("MILLRACE_AOT", "off")
            .with("KAFKA_GC_LOG_OPTS", "-XX:+PrintCommandLineFlags --dry-run")
            .with(variable, options);

    assertThat(start.run().expectSuccess().out())
        .contains("-XX:+Use" + collector + "GC", "-XX:" + size + " ", "-XX:-AOTAdapterCaching");
  }

  @Smoke
  @Test
  void variablesApplyOnlyWithFromEnv() throws Exception {
    int port = FreePorts.chooseOne();
    Program.Ended ignored = start(port, "--check").run().expectSuccess();
    assertThat(ignored.err()).contains("--from-env", "CLUSTER_ID, KAFKA_LISTENERS");

    try (Program.Running node = start(port, "--from-env").start();
        Admin admin = Millrace.admin("127.0.0.1:" + port)) {
      Await.until(
          "the cluster id", () -> admin.describeCluster().clusterId().get(), "dev-1"::equals);
      node.terminate().awaitEnd(Await.PATIENCE).expectSuccess();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "start, JMX_PORT=9101, 'port=9101 rmi.port=9101 authenticate=false ssl=false'",
    "dev, KAFKA_JMX_PORT=9101, 'port=9101 rmi.port=9101 authenticate=false ssl=false'",
    "start, JMX_PORT=1 KAFKA_JMX_OPTS=-Dcom.sun.management.jmxremote.rmi.port=2, port=1 rmi.port=2",
    "start, JMX_PORT=1 KAFKA_OPTS=-Dcom.sun.management.jmxremote.authenticate=true,"
        + " port=1 rmi.port=1 authenticate=true ssl=false",
    "start, KAFKA_JMX_PORT=tcp://127.0.0.1:9101,",
    "start --check, JMX_PORT=9101,",
    "health, JMX_PORT=9101 MILLRACE_OPTS=-Dcom.sun.management.jmxremote.port=9101,",
    "connect start, JMX_PORT=1 MILLRACE_OPTS=-Dcom.sun.management.jmxremote.port=2, port=2"
  })
  void onlyAServerOpensAJmxPort(String command, String variables, @Nullable String expected)
      throws IOException {
    Map<String, String> remote = new HashMap<>();
    Pattern.compile("-Dcom.sun.management.jmxremote.(\\S+)=(\\S+)")
        .matcher(javaArguments(command, variables))
        .results()
        .forEach(option -> remote.put(option.group(1), option.group(1) + "=" + option.group(2)));

    assertThat(remote.values())
        .containsExactlyInAnyOrder(expected == null ? new String[0] : expected.split(" "));
  }

  @Test
  void startBeginsWithItsWholeHeapAndDevWithASmallOne() throws IOException {
    assertThat(javaArguments("start", "MILLRACE_OPTS=")).containsPattern("-Xmx(\\d+m) -Xms\\1 ");
    assertThat(javaArguments("start", "MILLRACE_OPTS=-Xmx96m")).contains("-Xms96m");
    assertThat(javaArguments("start", "MILLRACE_OPTS=-Xmx1t")).containsPattern("-Xms\\d{2,4}m");
    assertThat(javaArguments("dev", "MILLRACE_OPTS=")).contains("-Xms64m");
  }

  @Test
  void onlyANodeLoadsTheJmxExporter() throws IOException {
    String agent = "KAFKA_OPTS=-javaagent:jmx_prometheus_javaagent.jar=9404:rules.yml";

    assertThat(javaArguments("start --from-env", agent))
        .contains("-javaagent:", "-Dmillrace.jmx=true");
    assertThat(javaArguments("kafka-run-class Tool", agent)).doesNotContain("-javaagent:");
    assertThat(javaArguments("start", "KAFKA_OPTS="))
        .doesNotContain("-Dmillrace.jmx", "management");
  }

  @ParameterizedTest
  @CsvSource({
    "linux-gnu, x86_64, true",
    "linux, aarch64, true",
    "linux-gnu, s390x, false",
    "linux-musl, x86_64, false",
    "darwin23, x86_64, false",
    "darwin24.1.0, aarch64, false",
    "freebsd14.1, aarch64, false"
  })
  void onlyItsOwnPlatformGetsANativeLibrary(String system, String processor, boolean shipped)
      throws IOException {
    String arguments = javaArguments("dev", "OSTYPE=" + system + " HOSTTYPE=" + processor);

    assertThat(arguments.contains("lib/native")).isEqualTo(shipped);
    assertThat(arguments.contains(processor + "/libzstd-jni.so")).isEqualTo(shipped);
  }

  /// The JVM ignores a pattern that matches nothing, as after the move of a package.
  @Smoke
  @Test
  void eachCompilerDirectiveMatchesAClass() throws IOException {
    List<String> classes = new ArrayList<>();
    try (var jars = Files.newDirectoryStream(Millrace.libraries(), "*.jar")) {
      for (Path path : jars) {
        try (var jar = new JarFile(path.toFile())) {
          jar.stream().forEach(entry -> classes.add(entry.getName().replace('/', '.')));
        }
      }
    }
    String options = Files.readString(Millrace.libraries().resolve("launcher/node.options"));

    assertThat(
            Pattern.compile("Scaling,([\\w.]+)").matcher(options).results().map(it -> it.group(1)))
        .isNotEmpty()
        .allMatch(prefix -> classes.stream().anyMatch(name -> name.startsWith(prefix)));
  }

  /// The JVM opens the port before the command finds that it has no configuration.
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void theJvmAcceptsTheJmxOptionsOfTheManual(int example) throws Exception {
    String manual = Files.readString(Suite.basedir().resolve("../../docs/operate/monitoring.md"));
    String options = manual.split("KAFKA_JMX_OPTS=\"")[example + 1].split("\"")[0];
    Files.writeString(directory.resolve("jmx.access"), "monitor readonly\n");
    Files.setPosixFilePermissions(
        Files.writeString(directory.resolve("jmx.password"), "monitor secret\n"),
        PosixFilePermissions.fromString("rw-------"));
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    try (OutputStream out = Files.newOutputStream(directory.resolve("node.p12"))) {
      store.store(out, "SECRET".toCharArray());
    }

    Program.Ended start =
        Millrace.command("start")
            .in(directory)
            .with("MILLRACE_AOT", "off")
            .with("JMX_PORT", Integer.toString(FreePorts.chooseOne()))
            .with("KAFKA_JMX_OPTS", options)
            .run();
    assertThat(start.err()).contains("no configuration");
  }

  /// What the launcher passes to `java`.
  private String javaArguments(String command, String variables) throws IOException {
    Path jdk = Files.createDirectories(directory.resolve("jdk/bin")).getParent();
    Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"25\"\n");
    Files.writeString(jdk.resolve("bin/java"), "#!/bin/sh\necho \"$@\"\n")
        .toFile()
        .setExecutable(true);
    Program launcher =
        Millrace.command(command.split(" "))
            .with("JAVA_HOME", jdk.toString())
            .with("MILLRACE_AOT", "off");
    for (String variable : variables.split(" ")) {
      String[] assignment = variable.split("=", 2);
      launcher.with(assignment[0], assignment[1]);
    }
    return launcher.run().expectSuccess().out();
  }

  @Test
  void aRelativePluginDirectoryIsResolved() throws IOException {
    Path plugins = Files.createDirectory(directory.resolve("plugins")).toRealPath();
    new JarOutputStream(Files.newOutputStream(plugins.resolve("a.jar"))).close();
    Program version =
        Millrace.command("--version")
            .in(directory)
            .with("MILLRACE_PLUGIN_DIR", "plugins")
            .with("MILLRACE_OPTS", "-XshowSettings:properties --dry-run");

    assertThat(version.run().expectSuccess().err()).contains(plugins + "/a.jar");
  }

  @Test
  void anAotCacheDoesNotDisableTheUsersGcLog() throws IOException {
    // The launcher compares only times, and the JVM ignores an invalid cache.
    String cache = "millrace-" + Runtime.version().feature() + ".aot";
    Files.createFile(directory.resolve(cache));
    Files.setLastModifiedTime(
        Files.createFile(directory.resolve(cache + ".jar-time")),
        Files.getLastModifiedTime(Podman.DISTRIBUTION.resolve("lib/millrace.jar")));
    Program version =
        Millrace.command("--version")
            .with("MILLRACE_AOT", "on")
            .with("MILLRACE_CACHE_DIR", directory.toString())
            .with("JAVA_TOOL_OPTIONS", "-Xlog:gc -XX:+PrintCommandLineFlags");

    assertThat(version.run().expectSuccess().out()).contains("-XX:AOTCache=", "Using Serial");
  }

  private Program start(int port, String flag) {
    return Millrace.command("start", flag, "--set", "log.dirs=" + directory)
        .with("CLUSTER_ID", "dev-1")
        .with("KAFKA_LISTENERS", "PLAINTEXT://127.0.0.1:" + port + ",CONTROLLER://127.0.0.1:0");
  }

  /// Needs an x86-64 machine, and the cache that the build makes.
  @Test
  void theAotCacheWorksOnAnOlderProcessor() throws IOException {
    Program.ofSystem("qemu-x86_64-static", "qemu-user-static", "--version").run().expectSuccess();
    Path jdk = Path.of(System.getProperty("java.home"));
    Path emulated = Files.createDirectories(directory.resolve("jdk/bin")).getParent();
    Files.copy(jdk.resolve("release"), emulated.resolve("release"));
    String script =
        "#!/bin/sh\nexec qemu-x86_64-static -cpu Nehalem '%s/bin/java' -XX:AOTMode=on \"$@\"\n";
    Files.writeString(emulated.resolve("bin/java"), script.formatted(jdk))
        .toFile()
        .setExecutable(true);

    Program start =
        Millrace.command(
            "start",
            "--set",
            "log.dirs=" + directory.resolve("data"),
            "--set",
            "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0");
    try (Program.Running node =
        start.with("JAVA_HOME", emulated.toString()).with("MILLRACE_AOT", "on").start()) {
      Await.until(
          "the node",
          Duration.ofMinutes(3),
          node::err,
          log -> log.contains("ready on") || !node.isAlive());
      assertThat(node.err()).contains("ready on");
      assertThat(node.handle().info().commandLine().orElseThrow()).contains("-XX:AOTCache=");
      node.terminate().awaitEnd(Await.PATIENCE).expectSuccess();
    }
  }
}
