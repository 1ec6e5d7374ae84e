package io.millrace.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.toolkit.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Refuses arguments that the JVM could not decode. It replaces their bytes by U+FFFD, so a command
/// would act on another name, or store another password, than the user has typed.
public final class Arguments {
  private static final char REPLACEMENT = 0xFFFD;

  private Arguments() {}

  /// @param args those of this process
  /// @throws CommandFailure that does not quote the argument, which may be a secret
  public static void requireDecoded(String[] args) {
    for (int i = 0; i < args.length; i++) {
      if (args[i].indexOf(REPLACEMENT) >= 0 && !areExact()) {
        throw CommandFailure.usage(
            "argument " + (i + 1) + " is not valid text in the locale's encoding, " + encoding(),
            "write it in UTF-8, and set LC_ALL to a UTF-8 locale that `locale -a` lists");
      }
    }
  }

  /// Whether the user has typed U+FFFD, for example to remove an ACL with a garbled name.
  private static boolean areExact() {
    try {
      Files.readString(Path.of("/proc/self/cmdline"), UTF_8);
      return encoding().equals(UTF_8.name());
    } catch (IOException _) {
      return false; // Malformed, or not Linux.
    }
  }

  private static String encoding() {
    return System.getProperty("sun.jnu.encoding", "unknown");
  }
}
