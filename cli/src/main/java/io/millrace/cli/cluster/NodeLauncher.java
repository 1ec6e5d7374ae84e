package io.millrace.cli.cluster;

import io.millrace.cli.command.CommandFailure;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Starts a node as a process of its own: in its own session, so that no terminal's end or Ctrl-C
/// reaches it, output to a file. Every program on the way replaces itself by the next, so the pid
/// is the JVM's.
public final class NodeLauncher {
  private NodeLauncher() {}

  /// Starts `millrace start` for a node of the cluster; does not wait.
  static OsProcess start(ClusterState cluster, ClusterNode node, List<String> extraJvmOptions) {
    List<String> arguments =
        new ArrayList<>(List.of("start", "-c", cluster.propertiesFile(node).toString()));
    arguments.addAll(node.formatOptions());
    Regions regions = cluster.regions();
    List<String> jvmOptions = new ArrayList<>(extraJvmOptions);
    if (regions.exist()) {
      jvmOptions.add(regions.routesFrom(node.id()).toJvmOption());
    }
    return start(cluster, "node " + node.id(), jvmOptions, arguments, cluster.outputFile(node));
  }

  /// Starts the [ClusterProxy]; does not wait.
  static OsProcess startProxy(ClusterState cluster) {
    List<String> arguments = List.of("cluster", "proxy", "--dir", cluster.directory().toString());
    return start(cluster, "the proxy", List.of(), arguments, cluster.proxyOutputFile());
  }

  private static OsProcess start(
      ClusterState cluster,
      String name,
      List<String> jvmOptions,
      List<String> arguments,
      Path output) {
    var builder = detached(millrace(arguments), output).directory(cluster.directory().toFile());
    for (String option : jvmOptions) {
      builder.environment().merge("JDK_JAVA_OPTIONS", option, (set, added) -> set + " " + added);
    }
    try {
      return OsProcess.of(builder.start().pid());
    } catch (IOException e) {
      throw CommandFailure.failed("cannot start " + name + ": " + e.getMessage(), "");
    }
  }

  /// Prepares any command to run in its own session, with its output appended to a file.
  public static ProcessBuilder detached(List<String> command, Path output) {
    var builder =
        new ProcessBuilder(Stream.concat(ownSession().stream(), command.stream()).toList())
            .redirectInput(new File("/dev/null"))
            .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
            .redirectErrorStream(true);
    // What is built is what this process runs: a node must not wait for Maven.
    builder.environment().put("MILLRACE_SKIP_BUILD", "1");
    return builder;
  }

  /// What makes the next program a session leader under the same pid: util-linux' setsid (which
  /// forks only for a group leader, and a child of Java's is none), or Perl, which macOS has.
  private static List<String> ownSession() {
    for (String directory : System.getenv().getOrDefault("PATH", "").split(":")) {
      Path setsid = Path.of(directory, "setsid");
      if (Files.isExecutable(setsid)) {
        return List.of(setsid.toString());
      }
    }
    return List.of("perl", "-MPOSIX=setsid", "-e", "setsid(); exec @ARGV or die $!;");
  }

  /// The command line of `millrace` with these arguments.
  public static List<String> millrace(List<String> arguments) {
    return Stream.concat(millrace().stream(), arguments.stream()).toList();
  }

  /// The launcher that started this process; without one (tests, an IDE) this JVM's own program.
  private static List<String> millrace() {
    String launcher = System.getProperty("millrace.launcher");
    if (launcher != null) {
      return List.of(launcher);
    }
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow",
        "-cp",
        System.getProperty("java.class.path"),
        "io.millrace.cli.Main");
  }
}
