package io.millrace.demo.commerce;

import io.millrace.connect.worker.ConnectRuntime;
import io.millrace.connect.worker.Plugins;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.process.Jars;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The sources in `examples`, and the jars that they need. The demo compiles them at each start, so
/// it runs a user's changes.
record Example(Jdk jdk, Path examples, Jars dependencies, Jars openSearch) {
  static final String CONFIG = "commerce.properties";

  private static final String ARGUMENT_FILE = "commerce.args";
  private static final Pattern DEPENDENCY =
      Pattern.compile(
          "<dependency>\\s*<groupId>(.+?)</groupId>\\s*<artifactId>(.+?)</artifactId>\\s*<version>(.+?)</version>");
  private static final List<String> OPENSEARCH =
      List.of(
          "org.opensearch:opensearch:3.9.0",
          "org.opensearch.plugin:transport-netty4-client:3.9.0",
          "org.apache.logging.log4j:log4j-core:2.25.5");

  /// Downloads everything before a server starts.
  static Example fetch(Console console, String kafkaVersion)
      throws IOException, InterruptedException {
    Jdk jdk = Jdk.find(Path.of(System.getProperty("java.home")), System.getenv());
    Path inCheckout =
        Path.of(System.getProperty("millrace.launcher", "")).resolveSibling("examples");
    Path examples =
        Files.isDirectory(inCheckout)
            ? inCheckout
            : Path.of(System.getProperty("millrace.home", ""), "examples");
    List<String> coordinates =
        DEPENDENCY
            .matcher(Files.readString(examples.resolve("commerce/pom.xml")))
            .results()
            .map(each -> each.group(1) + ":" + each.group(2) + ":" + each.group(3))
            .toList();
    ConnectRuntime.locate(console, kafkaVersion);
    Plugins.locate(console, LocalPostgres.NAME);
    return new Example(
        jdk,
        examples.toAbsolutePath(),
        Jars.fetch(console, coordinates),
        Jars.fetch(console, OPENSEARCH));
  }

  /// Runs the example's main class, in the demo's directory.
  List<String> command(String... arguments) {
    return Stream.concat(jdk.java("@" + ARGUMENT_FILE).stream(), Stream.of(arguments)).toList();
  }

  void compile(Processes processes) throws IOException, InterruptedException {
    Path main = examples.resolve("commerce/src/main");
    processes.run(
        "javac",
        List.of(
            jdk.javac(),
            "-J-XX:TieredStopAtLevel=1",
            "-proc:none",
            "-d",
            "classes",
            "-cp",
            dependencies.classPath(),
            "--source-path",
            main.resolve("java").toString(),
            main.resolve("java/com/example/commerce/Main.java").toString()));
    String classPath =
        String.join(
            File.pathSeparator,
            "classes",
            main.resolve("resources").toString(),
            dependencies.classPath());
    Files.writeString(
        processes.directory().resolve(ARGUMENT_FILE),
        "-Djava.io.tmpdir=. -cp "
            + Json.write(classPath)
            + " com.example.commerce.Main "
            + CONFIG
            + "\n");
  }

  List<String> openSearchCommand(Path home, int port) throws IOException {
    return jdk.java(
        "-cp",
        openSearch.classPath(),
        examples.resolve("opensearch/OpenSearchNode.java").toString(),
        Files.createDirectories(home).toString(),
        String.valueOf(port));
  }
}
