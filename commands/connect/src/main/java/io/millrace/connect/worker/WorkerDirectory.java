package io.millrace.connect.worker;

import static io.millrace.metadata.json.PlainJson.JSON;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.DataHome;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.OwnerFile;
import io.millrace.toolkit.Poll;
import java.io.Closeable;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/// The local files of one worker. Connectors, offsets and states are in Kafka topics.
///
/// ```
/// worker.lock    locked while the worker runs
/// worker.json    its pid and URL, once it is ready
/// worker.log     the output of a background worker
/// plugins/       one link per plug-in; see also CapturePlugin
/// secrets/       see SecretStore and RestCredentials
/// ```
public record WorkerDirectory(Path path) {
  public record Running(long pid, String url) {
    /// Whether a user's `--url` names this worker.
    public boolean hasAddress(String address) {
      String full = address.contains("://") ? address : "http://" + address;
      String bare = full.replaceFirst("/+$", "");
      return url.equals(bare) || url.equals(bare.replace("://localhost:", "://127.0.0.1:"));
    }
  }

  public static Path defaultPath() {
    return DataHome.resolve("connect");
  }

  public Path log() {
    return path.resolve("worker.log");
  }

  /// The secrets of one connector.
  public SecretStore secrets(String connector) {
    return new SecretStore(
        secretsRoot().resolve("connector-" + URLEncoder.encode(connector, StandardCharsets.UTF_8)));
  }

  /// The worker's connection properties, for connectors that create their own Kafka clients.
  public SecretStore kafkaProperties() {
    return new SecretStore(secretsRoot().resolve("kafka"));
  }

  public RestCredentials restCredentials() {
    return new RestCredentials(secretsRoot().resolve("rest-credentials"));
  }

  Path secretsRoot() {
    return path.resolve("secrets");
  }

  private Path stateFile() {
    return path.resolve("worker.json");
  }

  private FileChannel openLock() throws IOException {
    return FileChannel.open(
        path.resolve("worker.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  /// Reserves the directory for this process until the result is closed.
  public Closeable lock() throws IOException, InterruptedException {
    if (path.toString().matches(".*[:,}].*")) {
      throw CommandFailure.usage(
          "Connect's settings cannot refer to " + path, "choose a --dir without ':', ',' and '}'");
    }
    OwnerFile.createDirectories(secretsRoot());
    FileChannel channel = openLock();
    // Another command holds the lock briefly to test it.
    if (!Poll.until(Duration.ofSeconds(1), () -> channel.tryLock() != null)) {
      channel.close();
      throw CommandFailure.failed(
          "a worker is already running in " + path,
          "stop it with millrace connect stop, or choose another --dir");
    }
    closeToOthers(secretsRoot());
    Files.deleteIfExists(stateFile());
    return channel;
  }

  /// The user may have created or copied the directory. One of another owner, such as a mounted
  /// volume, stays as it is.
  private void closeToOthers(Path directory) throws IOException {
    Set<PosixFilePermission> owner = PosixFilePermissions.fromString("rwx------");
    if (!owner.containsAll(Files.getPosixFilePermissions(directory))
        && Files.isWritable(directory)
        && Files.getOwner(directory).equals(Files.getOwner(path.resolve("worker.lock")))) {
      Files.setPosixFilePermissions(directory, owner);
    }
  }

  public void markReady(String url) throws IOException {
    OwnerFile.write(
        stateFile(), Json.write(Json.object("pid", ProcessHandle.current().pid(), "url", url)));
  }

  /// The worker that is ready in this directory. The worker itself must not call this: closing the
  /// file would release its lock.
  public Optional<Running> running() throws IOException {
    if (!Files.exists(stateFile())) {
      return Optional.empty();
    }
    try (FileChannel channel = openLock()) {
      return channel.tryLock() != null
          ? Optional.empty()
          : Optional.of(JSON.readValue(Files.readString(stateFile()), Running.class));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    }
  }
}
