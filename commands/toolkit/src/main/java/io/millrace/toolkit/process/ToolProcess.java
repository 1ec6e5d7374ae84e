package io.millrace.toolkit.process;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Runs the simulator, the benchmark or Maven's resolver in a second JVM. Their jars are in
/// `lib/tools`, off a node's class path, because they rewrite classes, send malformed requests and
/// download code.
public final class ToolProcess {
  /// JVM flags that make all identity hashes equal, which the simulator needs to be deterministic.
  public static final List<String> CONSTANT_HASHES =
      List.of("-XX:+UnlockExperimentalVMOptions", "-XX:hashCode=2");

  /// A tool first ends its own children, and deletes their data.
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);

  private ToolProcess() {}

  /// Runs a main class on this terminal and returns its exit status.
  public static int run(List<String> jvmFlags, String mainClass, List<String> arguments)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Launcher.java());
    command.addAll(jvmFlags);
    command.addAll(List.of("-cp", classPath(), mainClass));
    command.addAll(arguments);
    Process tool = Children.start(new ProcessBuilder(command).inheritIO(), STOP_TIMEOUT);
    try {
      return tool.waitFor();
    } catch (InterruptedException e) {
      tool.destroy();
      Thread.currentThread().interrupt();
      return ExitCode.FAILED;
    }
  }

  private static String classPath() {
    String own = System.getProperty("java.class.path");
    String home = System.getProperty("millrace.home");
    if (home == null) {
      return own;
    }
    Path tools = Path.of(home, "lib", "tools");
    if (!Files.isDirectory(tools)) {
      throw new CommandFailure(
          ExitCode.FAILED, tools + " is missing", "Unpack the distribution again.");
    }
    return own + File.pathSeparator + tools.resolve("*");
  }
}
