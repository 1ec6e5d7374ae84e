package io.millrace.runtime.real.file;

import io.millrace.runtime.FileLimitException;
import io.millrace.runtime.real.kernel.LibC;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The limit of open files: what it is, whether an error comes from it, and a few files kept open
/// for the moment when it is reached.
final class OpenFiles {

  private static final Path LIMITS = Path.of("/proc/self/limits");
  private static final Pattern LIMIT =
      Pattern.compile("^Max open files +(\\d+) ", Pattern.MULTILINE);

  /// Writing a small file anew takes one at a time; more are for others who are faster.
  private static final int SPARE = 8;

  private static final Path NOTHING = Path.of("/dev/null");

  /// The system's words for EMFILE and ENFILE, in the user's language.
  private static final class Words {
    private static final int ENFILE = 23;
    private static final int EMFILE = 24;
    static final List<String> ALL = List.of(LibC.errorText(EMFILE), LibC.errorText(ENFILE));
  }

  private final List<FileChannel> spare = new ArrayList<>();

  /// As the JVM has set it: it raises its own limit as far as it may.
  static long limit() {
    try {
      Matcher limit = LIMIT.matcher(Files.readString(LIMITS));
      return limit.find() ? Long.parseLong(limit.group(1)) : Long.MAX_VALUE;
    } catch (IOException e) {
      return Long.MAX_VALUE;
    }
  }

  /// Whether a file could not be opened because too many are.
  static boolean areTooMany(IOException cause) {
    if (!cause.getClass().equals(FileSystemException.class)) {
      // A file that is not there, or may not be opened.
      return false;
    }
    String message = String.valueOf(cause.getMessage());
    return message.contains("Too many open files")
        || (LibC.supported() && Words.ALL.stream().anyMatch(message::contains));
  }

  /// Something that opens files for a moment.
  @FunctionalInterface
  interface Step {
    void run() throws IOException;
  }

  /// Runs a step that must not fail for want of open files: a vote, a checkpoint. It may run twice.
  void withSpare(Step step) throws IOException {
    keepSpare();
    try {
      step.run();
    } catch (FileLimitException e) {
      giveSpareAway();
      step.run();
    }
  }

  private synchronized void keepSpare() {
    while (spare.size() < SPARE) {
      try {
        spare.add(FileChannel.open(NOTHING, StandardOpenOption.READ));
      } catch (IOException e) {
        // There is no such file, or no room for it: then it goes without.
        return;
      }
    }
  }

  private synchronized void giveSpareAway() throws IOException {
    for (FileChannel each : spare) {
      each.close();
    }
    spare.clear();
  }
}
