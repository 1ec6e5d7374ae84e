package io.millrace.cli.command;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Runs the simulator, the benchmark or Maven's resolver in a second JVM. Their jars are in
/// `lib/tools`, off a node's class path, because they rewrite classes, send malformed requests and
/// download code.
public final class ToolProcess {
  private ToolProcess() {}

  /// Runs a main class on this terminal and returns its exit status.
  public static int run(List<String> jvmFlags, String mainClass, List<String> arguments)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(jvmFlags);
    command.addAll(List.of("-cp", classPath(), mainClass));
    command.addAll(arguments);
    Process tool = new ProcessBuilder(command).inheritIO().start();
    // Ctrl-C reaches both processes, SIGTERM only this one.
    Runtime.getRuntime().addShutdownHook(new Thread(tool::destroy, "stop-tool"));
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
