package io.millrace.cli.node;

import io.millrace.toolkit.DataHome;
import io.millrace.toolkit.OwnerFile;
import io.millrace.toolkit.input.NodeProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Which secure nodes this user runs for development, and where the settings for their clients lie:
/// a file a port. It counts as long as the process that wrote it lives.
public final class RunningNodes {
  private final Path directory;

  RunningNodes(Path directory) {
    this.directory = directory;
  }

  /// Those of this user.
  public static RunningNodes ofUser() {
    return new RunningNodes(DataHome.resolve("dev-running"));
  }

  private Path file(String port) {
    return directory.resolve(port + ".properties");
  }

  /// This process listens on a port.
  ///
  /// @param settings for its clients
  void announce(int port, Path settings) throws IOException {
    OwnerFile.createDirectories(directory);
    OwnerFile.write(
        file(String.valueOf(port)),
        "settings=%s\npid=%d\nstarted=%s\n"
            .formatted(settings, ProcessHandle.current().pid(), started(ProcessHandle.current())));
  }

  private static String started(ProcessHandle process) {
    return process.info().startInstant().map(Instant::toString).orElse("");
  }

  /// Where the settings lie for the node at this address.
  ///
  /// @param bootstrap `host:port`; null is returned for several, and for other machines
  public @Nullable Path settings(String bootstrap) {
    int colon = bootstrap.lastIndexOf(':');
    String host = bootstrap.substring(0, Math.max(0, colon));
    String port = bootstrap.substring(colon + 1).strip();
    if (!(host.equals("127.0.0.1") || host.equals("localhost") || host.equals("[::1]"))
        || !port.matches("\\d{1,5}")
        || !Files.isReadable(file(port))) {
      return null;
    }
    Map<String, String> entry = NodeProperties.read(file(port));
    Path settings = Path.of(entry.getOrDefault("settings", ""));
    return lives(entry) && Files.isReadable(settings) ? settings : null;
  }

  private static boolean lives(Map<String, String> entry) {
    String pid = entry.getOrDefault("pid", "");
    Optional<ProcessHandle> process =
        pid.matches("\\d{1,18}") ? ProcessHandle.of(Long.parseLong(pid)) : Optional.empty();
    return process.isPresent()
        && process.get().isAlive()
        && started(process.get()).equals(entry.get("started"));
  }
}
