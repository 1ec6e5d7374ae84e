package io.millrace.cli.environment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds data directories that do not outlive their container.
public final class Mounts {
  private Mounts() {}

  /// A line of `mountinfo`, see proc(5).
  ///
  /// @param source the mounted directory within its file system
  private record Mount(String source, Path target, String type) {
    static Mount parse(String line) {
      List<String> fields = List.of(line.split(" "));
      return new Mount(
          fields.get(3),
          Path.of(fields.get(4).translateEscapes()),
          fields.get(fields.indexOf("-") + 1));
    }

    /// Null for a persistent volume.
    @Nullable String ephemeralKind() {
      if (target.getParent() == null) {
        return "the container's own file system";
      } else if (type.equals("tmpfs")) {
        return "a tmpfs";
      } else if (source.contains("/kubernetes.io~empty-dir/")) {
        return "an emptyDir";
      }
      return source.matches(".*/[0-9a-f]{64}/_data") ? "an anonymous volume" : null;
    }
  }

  /// One warning for each directory that is on no persistent volume.
  public static List<String> warnings(Path mountInfo, Collection<Path> directories) {
    List<String> warnings = new ArrayList<>();
    try {
      List<Mount> mounts = Files.readAllLines(mountInfo).stream().map(Mount::parse).toList();
      for (Path directory : directories) {
        Path real = directory.toFile().getCanonicalFile().toPath();
        mounts.stream()
            .filter(mount -> real.startsWith(mount.target))
            .reduce((outer, next) -> next.target.startsWith(outer.target) ? next : outer)
            .map(Mount::ephemeralKind)
            .ifPresent(kind -> warnings.add(warning(directory, kind)));
      }
    } catch (IOException e) {
      warnings.add("Cannot check whether the data is on a volume: " + e);
    }
    return warnings;
  }

  private static String warning(Path directory, String kind) {
    return ("The data directory %s is on no persistent volume, but on %s. A new container may start"
            + " without its records. Mount a named volume or a host directory there")
        .formatted(directory, kind);
  }
}
