package io.millrace.cli.profile;

import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace profile use`.
@Command(
    name = "use",
    mixinStandardHelpOptions = true,
    description = "Set the default profile; without a name, clear it.")
final class ProfileUse implements Callable<Integer> {
  private final Console console;

  @Parameters(arity = "0..1", paramLabel = "NAME", description = "A profile.")
  String name = "";

  ProfileUse(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    Profiles profiles = Profiles.ofUser();
    String at = name.isEmpty() ? "127.0.0.1:9092" : profiles.named(name).bootstrap();
    profiles.use(name);
    console.line("commands go to " + at);
    String given = System.getenv("MILLRACE_BOOTSTRAP");
    if (given != null && !given.isEmpty()) {
      console.note("In this shell $MILLRACE_BOOTSTRAP takes precedence: " + given);
    }
    return ExitCode.OK;
  }
}
