package io.millrace.cli.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The kind of file behind the standard output of this process.
public enum OutputType {
  PIPE,
  /// A regular file or a device.
  FILE,
  /// A socket, or unknown.
  OTHER;

  private static final int S_IFMT = 0xF000;
  private static final int S_IFIFO = 0x1000;
  private static final int S_IFSOCK = 0xC000;

  public static OutputType ofStdout() {
    try {
      return switch ((int) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & S_IFMT) {
        case S_IFIFO -> PIPE;
        case S_IFSOCK -> OTHER;
        default -> FILE;
      };
    } catch (IOException | UnsupportedOperationException _) {
      return OTHER;
    }
  }
}
