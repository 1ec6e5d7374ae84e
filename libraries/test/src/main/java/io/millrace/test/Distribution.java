package io.millrace.test;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/// Finds the `millrace` command: the configured one, or the distribution on the class path, which
/// is extracted to the user's cache directory once per build.
final class Distribution {
  private static final String COMMAND_PROPERTY = "millrace.test.command";
  private static final String ROOT = "millrace-distribution/";
  private static final String LAUNCHER = ROOT + "bin/millrace";

  private Distribution() {}

  static synchronized Path launcher() {
    String configured = System.getProperty(COMMAND_PROPERTY, "");
    if (!configured.isEmpty()) {
      return Path.of(configured);
    }
    URL resource = Distribution.class.getResource("/" + LAUNCHER);
    try {
      if (resource != null && resource.openConnection() instanceof JarURLConnection jar) {
        return extracted(jar.getJarFile()).resolve(LAUNCHER);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot extract Millrace to " + cache(), e);
    }
    throw new IllegalStateException(
        "io.millrace:millrace-cli:distribution is not on the class path, and -D"
            + COMMAND_PROPERTY
            + " is not set");
  }

  private static Path extracted(JarFile jar) throws IOException {
    List<JarEntry> files =
        jar.stream().filter(it -> !it.isDirectory() && it.getName().startsWith(ROOT)).toList();
    long checksum = files.stream().mapToLong(JarEntry::getCrc).reduce(0, (a, b) -> 31 * a + b);
    Path target = Files.createDirectories(cache().resolve(Long.toHexString(checksum)));
    // Parallel test JVMs share the cache.
    try (FileChannel lock =
        FileChannel.open(
            target.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      lock.lock();
      for (JarEntry entry : files) {
        extractIfIncomplete(jar, entry, target.resolve(entry.getName()));
      }
    }
    return target;
  }

  private static void extractIfIncomplete(JarFile jar, JarEntry entry, Path file)
      throws IOException {
    if (!Files.exists(file) || Files.size(file) != entry.getSize()) {
      Files.createDirectories(file.getParent());
      try (InputStream in = jar.getInputStream(entry)) {
        Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
      }
    }
    if (entry.getName().equals(LAUNCHER) && !file.toFile().setExecutable(true)) {
      throw new IOException("cannot make " + file + " executable");
    }
  }

  private static Path cache() {
    String configured = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
    Path root =
        configured.isEmpty()
            ? Path.of(System.getProperty("user.home"), ".cache")
            : Path.of(configured);
    return root.resolve("millrace/test");
  }
}
