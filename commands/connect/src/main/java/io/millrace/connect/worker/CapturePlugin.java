package io.millrace.connect.worker;

import io.millrace.cli.cdc.plugin.CaptureKeys;
import io.millrace.toolkit.process.Jars;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.apache.kafka.common.utils.Utils;

/// Builds a plug-in directory from Debezium's jars and the package of [CaptureKeys], which must
/// share a class loader. Earlier releases keep such a directory, so captures survive a rollback.
final class CapturePlugin {
  static final String DIRECTORY_PREFIX = "millrace-capture-";
  private static final String SERVICES = "META-INF/services/org.apache.kafka.connect.";
  private static final Map<String, String> CONNECTORS =
      Map.of(
          "debezium-connector-postgres-",
          "PostgresCapture",
          "debezium-connector-mariadb-",
          "MariaDbCapture");

  private CapturePlugin() {}

  /// @return false if `source` is not one of the two connectors, in one of these versions of
  ///   Debezium
  static boolean install(Path source, List<String> versions, Path target, SecretStore connection)
      throws IOException {
    List<String> connectors =
        CONNECTORS.entrySet().stream()
            .filter(entry ->
                versions.stream()
                    .anyMatch(it -> Files.exists(source.resolve(entry.getKey() + it + ".jar"))))
            .map(entry -> CaptureKeys.PACKAGE + "." + entry.getValue())
            .toList();
    if (connectors.isEmpty()) {
      return false;
    }
    Files.createDirectory(target);
    for (Path jar : new Jars(source).files()) {
      Files.createSymbolicLink(target.resolve(jar.getFileName()), jar);
    }
    try (var jar =
        new JarOutputStream(Files.newOutputStream(target.resolve("millrace-capture.jar")))) {
      copyClasses(jar);
      add(jar, SERVICES + "source.SourceConnector", Utils.utf8(String.join("\n", connectors)));
      add(
          jar,
          SERVICES + "transforms.Transformation",
          Utils.utf8(CaptureKeys.PACKAGE + ".OutboxTopics"));
      add(jar, CaptureKeys.CONNECTION_RESOURCE, Utils.utf8(connection.directory().toString()));
    }
    return true;
  }

  private static void copyClasses(JarOutputStream jar) throws IOException {
    String folder = CaptureKeys.PACKAGE.replace('.', '/');
    Path code =
        Path.of(
            URI.create(
                CaptureKeys.class.getProtectionDomain().getCodeSource().getLocation().toString()));
    try (FileSystem archive = Files.isDirectory(code) ? null : FileSystems.newFileSystem(code);
        var classes =
            Files.newDirectoryStream(
                archive == null ? code.resolve(folder) : archive.getPath(folder))) {
      for (Path file : classes) {
        add(jar, folder + "/" + file.getFileName(), Files.readAllBytes(file));
      }
    }
  }

  private static void add(JarOutputStream jar, String name, byte[] content) throws IOException {
    jar.putNextEntry(new JarEntry(name));
    jar.write(content);
  }
}
