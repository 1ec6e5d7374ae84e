package io.millrace.runtime.real.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/// New files and directories are closed to other users. The umask decides about the group.
final class FileModes {
  static final FileAttribute<?> FILE = mode("rw-rw----");
  private static final FileAttribute<?> DIRECTORY = mode("rwxrwx---");

  private FileModes() {}

  /// Parents get the default mode, so that root can format a directory and then change its owner.
  static void createDirectories(Path directory) throws IOException {
    Path parent = directory.getParent();
    if (parent != null && Files.notExists(parent)) {
      Files.createDirectories(parent);
    }
    Files.createDirectories(directory, DIRECTORY);
  }

  private static FileAttribute<?> mode(String permissions) {
    return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
  }
}
