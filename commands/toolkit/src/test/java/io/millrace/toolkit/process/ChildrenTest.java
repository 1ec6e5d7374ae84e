package io.millrace.toolkit.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class ChildrenTest {
  @TempDir Path directory;

  private static ProcessBuilder builder(Class<?> main, String argument) {
    return new ProcessBuilder(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1",
        "-cp",
        System.getProperty("java.class.path"),
        main.getName(),
        argument);
  }

  /// As a `parent`, it first starts a child, and prints both pids.
  static final class Sleeper {
    private Sleeper() {}

    public static void main(String[] args) throws Exception {
      if (args[0].equals("parent")) {
        System.out.println(ProcessHandle.current().pid());
        System.out.println(builder(Sleeper.class, "alone").start().pid());
      }
      Thread.sleep(Duration.ofMinutes(10));
    }
  }

  /// Prints the pids of a detached child, a paused one, and one with its own child.
  static final class Command {
    private Command() {}

    public static void main(String[] args) throws Exception {
      Path home = Path.of(args[0]);
      Path log = Children.deleteOnExit(home.resolve("temporary")).resolve("log");
      Children.keep(Children.deleteOnExit(home.resolve("kept")));
      List<String> sleep = builder(Sleeper.class, "alone").command();
      System.out.println(new Launcher("detached", sleep, log).detached().start().process().pid());
      OsProcess paused = new Launcher("paused", sleep, log).start().process();
      paused.signal("STOP");
      System.out.println(paused.pid());
      Children.start(builder(Sleeper.class, "parent").inheritIO()).waitFor();
      // A command that notices the end of a child gets no further.
      System.out.println(new Launcher("late", sleep, log).start().process().pid());
    }
  }

  @Test
  @Timeout(120)
  void aSignalEndsTheCommandsOwnProcessesAndDeletesItsDirectories() throws Exception {
    Path temporary = Files.createDirectory(directory.resolve("temporary"));
    Path kept = Files.createDirectory(directory.resolve("kept"));
    Process command =
        builder(Command.class, directory.toString())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    var output = command.inputReader(UTF_8);
    List<OsProcess> children =
        output.lines().limit(4).map(pid -> OsProcess.of(Long.parseLong(pid))).toList();
    try {
      assertThat(children).hasSize(4).allMatch(OsProcess::isAlive);

      OsProcess.of(command.pid()).signal("TERM");
      command.waitFor();

      assertThat(children).map(OsProcess::isAlive).containsExactly(true, false, false, false);
      assertThat(output.readLine()).isNull();
      assertThat(temporary).doesNotExist();
      assertThat(kept).exists();
    } finally {
      for (OsProcess child : children) {
        child.kill();
      }
      command.destroyForcibly();
    }
  }
}
