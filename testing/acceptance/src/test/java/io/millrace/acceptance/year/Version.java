package io.millrace.acceptance.year;

import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.releases.Release;
import io.millrace.acceptance.releases.ReleaseBuild;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/// The software that a host has installed.
enum Version {
  CURRENT,

  /// The latest release: the launcher in `year.previous`, or else a build from the git history.
  PREVIOUS;

  Program command(String... words) {
    if (this == CURRENT) {
      return Millrace.command(words);
    }
    String launcher = System.getProperty("year.previous", "");
    if (!launcher.isEmpty()) {
      return Program.of(Path.of(launcher), words);
    }
    try {
      return Program.ofJava(
          ReleaseBuild.classPath(Release.latest()), "io.millrace.cli.Main", words);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
