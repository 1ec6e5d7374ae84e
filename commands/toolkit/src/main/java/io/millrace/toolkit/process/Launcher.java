package io.millrace.toolkit.process;

import io.millrace.toolkit.CommandFailure;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Starts every background process: nodes, also those of benchmarks, the region proxy, Connect
/// workers and the demos' servers.
///
/// The process is one of the command's [Children], unless it is [#detached]. It gets its own
/// session, so the terminal's signals do not reach it. Each wrapper uses `exec`, so the pid is that
/// of the program.
public final class Launcher {
  private final String name;
  private final Path log;
  private final List<String> command;
  private final ProcessBuilder builder;
  private boolean detached;

  /// @param name identifies the process in errors
  /// @param log standard output and standard error are appended to it
  public Launcher(String name, List<String> command, Path log) {
    this.name = name;
    this.log = log;
    this.command = command;
    this.builder =
        new ProcessBuilder(Stream.concat(ownSession().stream(), command.stream()).toList())
            .redirectInput(new File("/dev/null"))
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .redirectErrorStream(true);
    // A child runs the same build as this process.
    builder.environment().put("MILLRACE_SKIP_BUILD", "1");
  }

  /// Keeps the process in this session: Ctrl-C ends it, and Linux gives it no separate CPU share.
  public Launcher attached() {
    builder.command(command);
    return this;
  }

  /// Lets the process outlive this command.
  public Launcher detached() {
    detached = true;
    return this;
  }

  public Launcher in(Path workingDirectory) {
    builder.directory(workingDirectory.toFile());
    return this;
  }

  public Launcher withJvmOptions(List<String> options) {
    for (String option : options) {
      builder.environment().merge("JDK_JAVA_OPTIONS", option, (set, added) -> set + " " + added);
    }
    return this;
  }

  public Launcher withVariable(String variable, String value) {
    builder.environment().put(variable, value);
    return this;
  }

  public Launcher withoutVariables(Predicate<String> names) {
    builder.environment().keySet().removeIf(names);
    return this;
  }

  /// Does not wait.
  public BackgroundProcess start() {
    return describe(spawn());
  }

  /// Waits for the exit code, and kills the process after `timeout`.
  ///
  /// @param onStart lets the caller record the process, to stop it after an interrupt
  public int run(Duration timeout, Consumer<BackgroundProcess> onStart)
      throws InterruptedException {
    Process child = spawn();
    BackgroundProcess started = describe(child);
    onStart.accept(started);
    if (!child.waitFor(timeout)) {
      started.process().kill();
      throw started.failure("timed out");
    }
    return child.exitValue();
  }

  private Process spawn() {
    try {
      return detached ? builder.start() : Children.start(builder);
    } catch (IOException e) {
      throw CommandFailure.failed("cannot start " + name + ": " + e.getMessage(), "");
    }
  }

  private BackgroundProcess describe(Process child) {
    return new BackgroundProcess(name, OsProcess.of(child.pid()), log);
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

  /// The executable of this JVM.
  public static String java() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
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
        java(),
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow",
        "-cp",
        System.getProperty("java.class.path"),
        "io.millrace.cli.Main");
  }
}
