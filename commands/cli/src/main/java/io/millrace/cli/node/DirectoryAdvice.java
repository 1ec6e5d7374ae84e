package io.millrace.cli.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Says in one line a directory what keeps a node from a log directory, and which setting to
/// change. A systemd unit can take a directory away that the properties name: it cannot read them.
final class DirectoryAdvice {

  private static final List<Path> TEMPORARY = List.of(Path.of("/tmp"), Path.of("/var/tmp"));
  private static final List<Path> HOMES = List.of(Path.of("/home"), Path.of("/root"));

  /// Set by systemd for every process of a unit.
  private static final String UNIT_RUNS = "INVOCATION_ID";

  private final boolean inUnit;
  private final String user;
  private final Predicate<Path> writable;
  private final Predicate<Path> readOnly;

  /// For this process.
  DirectoryAdvice() {
    this(
        isSystemService() ? System.getenv() : Map.of(),
        System.getProperty("user.name"),
        Files::isWritable,
        DirectoryAdvice::isReadOnly);
  }

  /// @param writable whether this process may write to a directory that exists
  /// @param readOnly whether it lies on a file system that nobody may write to
  DirectoryAdvice(
      Map<String, String> environment,
      String user,
      Predicate<Path> writable,
      Predicate<Path> readOnly) {
    this.inUnit = environment.containsKey(UNIT_RUNS);
    this.user = user;
    this.writable = writable;
    this.readOnly = readOnly;
  }

  /// A terminal of a desktop is a unit, too, and its programs inherit that: only a service of the
  /// system is meant.
  private static boolean isSystemService() {
    try {
      return Files.readString(Path.of("/proc/self/cgroup")).contains("/system.slice/");
    } catch (IOException e) {
      return false;
    }
  }

  /// One line for each directory that cannot be written, or that will not last.
  List<String> on(List<Path> logDirs) {
    List<String> lines = new ArrayList<>();
    for (Path directory : logDirs) {
      String advice = on(directory.toAbsolutePath().normalize());
      if (advice != null) {
        lines.add(advice);
      }
    }
    return lines;
  }

  private @Nullable String on(Path directory) {
    Path existing = directory;
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    if (writable.test(existing)) {
      return inUnit && TEMPORARY.stream().anyMatch(directory::startsWith)
          ? "Log directory "
              + directory
              + " is deleted when the service stops: choose another one, or set PrivateTmp=false in"
              + " the systemd unit"
          : null;
    }
    String problem = "Log directory " + directory + " cannot be written: ";
    if (inUnit && HOMES.stream().anyMatch(directory::startsWith)) {
      return problem + "set ProtectHome=false in the systemd unit (systemctl edit millrace)";
    }
    if (readOnly.test(existing)) {
      return problem
          + (inUnit
              ? "add ReadWritePaths=" + directory + " to the systemd unit (systemctl edit millrace)"
              : "the file system of " + existing + " is mounted read-only");
    }
    return problem + existing + " does not belong to the user " + user + " (chown)";
  }

  private static boolean isReadOnly(Path existing) {
    try {
      return Files.getFileStore(existing).isReadOnly();
    } catch (IOException e) {
      return false;
    }
  }
}
