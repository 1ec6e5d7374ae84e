package io.millrace.acceptance.harness;

import java.nio.file.Path;
import java.util.List;

/// Keeps the default set of tests independent of system programs, installed or not. The build runs
/// that set in a JVM of its own, with `acceptance.jdk.only`.
public final class SystemPrograms {
  private SystemPrograms() {}

  /// Returns the command, or fails if this JVM may not start it.
  public static List<String> checked(List<String> command) {
    String program = command.getFirst();
    if (Boolean.getBoolean("acceptance.jdk.only") && isSystemProgram(program)) {
      throw new AssertionError(
          "a @Smoke test must need only a JDK, but this one starts " + program);
    }
    return command;
  }

  private static boolean isSystemProgram(String program) {
    Path path = Path.of(program);
    return !path.startsWith(System.getProperty("java.home")) && !path.equals(Millrace.launcher());
  }
}
