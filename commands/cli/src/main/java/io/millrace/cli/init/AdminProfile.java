package io.millrace.cli.init;

import io.millrace.admin.text.ShellWords;
import io.millrace.cli.profile.Profile;
import io.millrace.cli.profile.Profiles;
import io.millrace.toolkit.Console;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// The administrator's profile. It is never made the default: commands that are meant for a local
/// node would reach the cluster.
record AdminProfile(Console console, Profiles profiles, Path adminProperties) {

  /// Creates the profile, and corrects those that name a replaced host or the directory's former
  /// location.
  ///
  /// @param stored the plan before this run
  /// @return the options with which a command reaches the cluster
  String save(Plan plan, Plan stored) {
    Path file = adminProperties.toAbsolutePath().normalize();
    String name = file.getName(Math.max(0, file.getNameCount() - 2)).toString();
    var before = Map.copyOf(profiles.byName());
    profiles
        .byName()
        .replaceAll((_, it) ->
            isOutdated(it, plan, stored, file)
                ? new Profile(plan.bootstrap(), file.toString(), it.properties())
                : it);
    Profile profile =
        profiles
            .byName()
            .computeIfAbsent(name, _ -> new Profile(plan.bootstrap(), file.toString(), Map.of()));
    if (!profiles.byName().equals(before)) {
      profiles.save();
    }
    if (profile.commandConfig().equals(file.toString()) && listsBrokers(profile, plan)) {
      return "--profile " + ShellWords.word(name);
    }
    String options =
        "-b %s --command-config %s"
            .formatted(ShellWords.word(plan.bootstrap()), ShellWords.word(file.toString()));
    console.note(
        "The profile %s exists with other settings, and is unchanged. To create one: millrace profile set NAME %s"
            .formatted(name, options));
    return options;
  }

  private static boolean isOutdated(Profile profile, Plan plan, Plan stored, Path file) {
    Path named = Path.of(profile.commandConfig());
    return listsBrokers(profile, stored)
        && (named.equals(file)
            ? !listsBrokers(profile, plan)
            : named.endsWith(file.getFileName()) && Files.notExists(named));
  }

  private static boolean listsBrokers(Profile profile, Plan plan) {
    return (plan.bootstrap() + ",").startsWith(profile.bootstrap() + ",");
  }
}
