package io.millrace.simulation.explore;

import io.millrace.simulation.RunResult;
import io.millrace.simulation.generator.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A failing seed, written down for people: how to replay it, and what happened.
///
/// @param path where it is
/// @param replay the command that gives the same run again
public record FailureFile(Path path, String replay) {

  /// @param failed as it was found
  /// @param small the same failure, shrunk or not
  public static FailureFile write(Path folder, RunResult failed, RunResult small) {
    Path program = folder.resolve("seed-" + failed.seed() + ".program");
    String replay = "millrace sim --program " + program;
    List<String> text = new ArrayList<>();
    text.add("replay: " + replay);
    if (!Programs.isProgram(failed.scenario())) {
      text.add("found as: " + command(failed));
    }
    text.add("");
    text.addAll(small.story());
    text.add(small.summary());
    text.add(String.format("trace %016x", small.trace()));
    Path file = folder.resolve("seed-" + failed.seed() + ".txt");
    try {
      Files.createDirectories(folder);
      Files.write(file, text);
      Files.writeString(
          program, "# " + small.failure().lines().findFirst().orElse("") + "\n" + small.program());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new FailureFile(file, replay);
  }

  private static String command(RunResult run) {
    StringBuilder options = new StringBuilder("millrace sim --seed " + run.seed());
    for (String word : run.scenario().split(" ", -1)) {
      options.append(" --").append(word.replace('=', ' '));
    }
    return options.toString();
  }
}
