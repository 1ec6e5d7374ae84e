package io.millrace.connect.worker;

import io.millrace.toolkit.OwnerFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Utils;

/// Values that the worker reads through Kafka's `DirectoryConfigProvider`, one file per key. A
/// connector's configuration, and so the config topic, has only references to them.
public record SecretStore(Path directory) {
  static final String PROVIDER = "secrets";

  public String reference(String key) {
    return "${" + PROVIDER + ":" + directory + ":" + key + "}";
  }

  /// Replaces all values.
  public void write(Map<String, String> values) throws IOException {
    delete();
    OwnerFile.createDirectories(directory);
    for (var entry : values.entrySet()) {
      OwnerFile.write(directory.resolve(entry.getKey()), entry.getValue());
    }
  }

  public Map<String, String> read() throws IOException {
    Map<String, String> values = new TreeMap<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
        for (Path file : files) {
          values.put(file.getFileName().toString(), Files.readString(file));
        }
      }
    }
    return values;
  }

  public void delete() throws IOException {
    Utils.delete(directory.toFile());
  }
}
