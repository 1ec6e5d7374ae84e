package io.millrace.runtime.real.file;

import io.millrace.runtime.real.kernel.LibC;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The limit of open files: what it is, whether an error comes from it, and how a disk call gets a
/// descriptor when something else in the process has taken them all.
///
/// Such a call closes an idle file, or else one of a few that are kept open for this, and repeats.
final class OpenFiles {

  private static final Path LIMITS = Path.of("/proc/self/limits");
  private static final Pattern LIMIT =
      Pattern.compile("^Max open files +(\\d+) ", Pattern.MULTILINE);

  private static final int SPARE = 16;

  /// Of those, for calls that return their descriptor at once, such as the write of a vote.
  private static final int SPARE_FOR_BRIEF_USE = 8;

  /// Another thread may take the descriptor that was freed.
  private static final int MAX_ATTEMPTS = 2 * SPARE;

  private static final Path NOTHING = Path.of("/dev/null");

  /// The system's words for EMFILE and ENFILE, in the user's language.
  private static final class Words {
    private static final int ENFILE = 23;
    private static final int EMFILE = 24;
    static final List<String> ALL = List.of(LibC.errorText(EMFILE), LibC.errorText(ENFILE));
  }

  /// Shared by all disks, like the limit.
  private static final BlockingQueue<FileChannel> SPARES = new ArrayBlockingQueue<>(SPARE);

  private final BooleanSupplier closeIdleFile;

  /// @param closeIdleFile returns false if there is none
  OpenFiles(BooleanSupplier closeIdleFile) {
    this.closeIdleFile = closeIdleFile;
  }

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

  /// A call that takes one descriptor, and may be repeated after it has failed.
  @FunctionalInterface
  interface Call<T> {
    T run() throws IOException;
  }

  /// Runs a call whose result keeps its descriptor.
  <T> T open(Call<T> call) throws IOException {
    return run(call, SPARE_FOR_BRIEF_USE);
  }

  /// Runs a call that returns its descriptor before it ends.
  <T> T briefly(Call<T> call) throws IOException {
    return run(call, 0);
  }

  private <T> T run(Call<T> call, int sparesToLeave) throws IOException {
    try {
      for (int attempt = 1; ; attempt++) {
        try {
          return call.run();
        } catch (IOException e) {
          if (!areTooMany(e)
              || attempt == MAX_ATTEMPTS
              || !(closeIdleFile.getAsBoolean() || closeSpare(sparesToLeave))) {
            throw e;
          }
        }
      }
    } finally {
      refill();
    }
  }

  private static boolean closeSpare(int toLeave) throws IOException {
    if (SPARES.size() > toLeave && SPARES.poll() instanceof FileChannel spare) {
      spare.close();
      return true;
    }
    return false;
  }

  private static void refill() {
    try {
      while (SPARES.remainingCapacity() > 0) {
        FileChannel spare = FileChannel.open(NOTHING, StandardOpenOption.READ);
        if (!SPARES.offer(spare)) {
          spare.close();
        }
      }
    } catch (IOException _) {
      // There is no such file, or no descriptor for it: a later call tries again.
    }
  }
}
