package io.millrace.cli.profile;

import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace profile remove`.
@Command(
    name = "remove",
    mixinStandardHelpOptions = true,
    description = "Delete a profile. The cluster is not affected.")
final class ProfileRemove implements Callable<Integer> {
  private final Console console;

  @Parameters(paramLabel = "NAME", description = "The profile.")
  String name = "";

  ProfileRemove(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    Profiles profiles = Profiles.ofUser();
    profiles.named(name);
    profiles.byName().remove(name);
    profiles.use(profiles.current().equals(name) ? "" : profiles.current());
    console.line("profile " + name + " removed");
    return ExitCode.OK;
  }
}
