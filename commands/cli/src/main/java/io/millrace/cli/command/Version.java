package io.millrace.cli.command;

import io.millrace.admin.report.NodeVersion;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;

/// What `--version` prints.
public final class Version {
  private Version() {}

  /// The version of Kafka's libraries.
  public static String kafka() {
    return property("kafka");
  }

  /// From git in a checkout, else from `git archive`.
  private static String commit() {
    return Stream.of(property("commit"), property("archived.commit"))
        .filter(commit -> commit.matches("[0-9a-f]{7,}(-dirty)?"))
        .findFirst()
        .orElse("unknown");
  }

  private static String property(String key) {
    try (InputStream in =
        Version.class.getResourceAsStream("/io/millrace/cli/version.properties")) {
      var properties = new Properties();
      if (in != null) {
        properties.load(in);
      }
      return properties.getProperty(key, "unknown");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Millrace's version, the Kafka protocol's, the Java runtime's.
  public static List<String> lines() {
    return List.of(
        "millrace " + NodeVersion.CURRENT.version() + " (commit " + commit() + ")",
        "Kafka protocol " + property("kafka"),
        "Java " + System.getProperty("java.vm.version") + ", " + System.getProperty("java.vendor"));
  }
}
