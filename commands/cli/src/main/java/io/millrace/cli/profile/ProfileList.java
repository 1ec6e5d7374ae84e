package io.millrace.cli.profile;

import io.millrace.cli.command.JsonOption;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `millrace profile list`.
@Command(
    name = "list",
    mixinStandardHelpOptions = true,
    description = "List the profiles; an asterisk marks the default.")
final class ProfileList implements Callable<Integer> {
  private final Console console;

  @Mixin JsonOption json = new JsonOption();

  ProfileList(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    Profiles profiles = Profiles.ofUser();
    profiles
        .byName()
        .forEach((name, profile) -> {
          boolean current = name.equals(profiles.current());
          if (json.wanted()) {
            console.json(
                Json.object("profile", name, "bootstrap", profile.bootstrap(), "current", current));
          } else {
            console.line((current ? "* " : "  ") + name + "  " + profile.bootstrap());
          }
        });
    if (profiles.byName().isEmpty() && !json.wanted()) {
      console.note("There are none yet: millrace profile set NAME -b HOST:PORT");
    }
    return ExitCode.OK;
  }
}
