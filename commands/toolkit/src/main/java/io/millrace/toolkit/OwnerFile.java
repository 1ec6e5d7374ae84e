package io.millrace.toolkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/// Files with secrets: only their owner may read them, from their first moment on.
public final class OwnerFile {
  private OwnerFile() {}

  /// Writes a file as a whole, in place of one that is there. A power failure leaves one of them.
  public static void write(Path file, String text) throws IOException {
    Path written = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(written);
    Files.createFile(written, only("rw-------"));
    Files.writeString(written, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
    Files.move(written, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
  }

  /// Makes a directory that nobody else can enter, unless it is there.
  public static void createDirectories(Path directory) throws IOException {
    Files.createDirectories(directory, only("rwx------"));
  }

  private static FileAttribute<Set<PosixFilePermission>> only(String permissions) {
    return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
  }
}
