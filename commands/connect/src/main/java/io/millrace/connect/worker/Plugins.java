package io.millrace.connect.worker;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.process.Jars;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;

/// A worker's `plugin.path`.
///
/// @param haveManifests whether all plug-ins are known to have `ServiceLoader` manifests, which
///   saves a scan of their classes
/// @param classPath the jars of downloaded REST extensions. In an isolated class loader, they would
///   have their own copy of JAX-RS, and JAAS would not find their login modules
public record Plugins(Path path, boolean haveManifests, List<Path> classPath) {
  private static final String DEBEZIUM_VERSION = "3.8.0.Final";

  /// Users may pass their own copy of the version that earlier releases ran.
  private static final List<String> CAPTURE_VERSIONS = List.of("3.7.1.Final", DEBEZIUM_VERSION);

  private static final Map<String, String> ALIASES =
      Map.of(
          "postgresql", "io.debezium:debezium-connector-postgres:" + DEBEZIUM_VERSION,
          "mariadb", "io.debezium:debezium-connector-mariadb:" + DEBEZIUM_VERSION);

  /// Downloads the plug-in if necessary.
  ///
  /// @param plugin an alias, Maven coordinates, a directory or a jar
  public static Path locate(Console console, String plugin) throws IOException {
    String source = ALIASES.getOrDefault(plugin, plugin);
    if (Jars.isCoordinates(source)) {
      return Jars.fetch(console, List.of(source)).directory();
    }
    if (source.isEmpty() || !Files.exists(Path.of(source))) {
      throw CommandFailure.usage(
          "plug-in not found: " + plugin,
          "expected postgresql, mariadb, GROUP:ARTIFACT:VERSION, a directory or a jar");
    }
    return Path.of(source).toRealPath();
  }

  /// Links these plug-ins into the directory, in place of those of the previous start.
  public static Plugins install(Console console, List<String> plugins, WorkerDirectory directory)
      throws IOException {
    Path path = Files.createDirectories(directory.path().resolve("plugins"));
    boolean haveManifests = ALIASES.keySet().containsAll(plugins);
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(path)) {
      for (Path entry : entries) {
        if (Files.isSymbolicLink(entry)) {
          Files.delete(entry);
        } else if (entry.getFileName().toString().startsWith(CapturePlugin.DIRECTORY_PREFIX)) {
          Utils.delete(entry.toFile());
        } else {
          haveManifests = false;
        }
      }
    }
    List<Path> classPath = new ArrayList<>();
    for (int i = 0; i < plugins.size(); i++) {
      Path target = locate(console, plugins.get(i));
      if (Jars.isCoordinates(plugins.get(i)) && isRestExtension(new Jars(target))) {
        classPath.addAll(new Jars(target).files());
      } else if (!CapturePlugin.install(
          target,
          CAPTURE_VERSIONS,
          path.resolve(CapturePlugin.DIRECTORY_PREFIX + i),
          directory.kafkaProperties())) {
        Files.createSymbolicLink(path.resolve(i + "-" + target.getFileName()), target);
      }
    }
    return new Plugins(path, haveManifests, classPath);
  }

  private static boolean isRestExtension(Jars jars) throws IOException {
    try (URLClassLoader loader = jars.newClassLoader()) {
      return loader.findResource(
              "META-INF/services/org.apache.kafka.connect.rest.ConnectRestExtension")
          != null;
    }
  }
}
