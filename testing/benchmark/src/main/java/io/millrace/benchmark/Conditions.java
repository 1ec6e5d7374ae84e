package io.millrace.benchmark;

import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.toolkit.load.LoadRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// What a reader must know to judge the figures.
final class Conditions {
  private static final double KIB_PER_GIB = 1024.0 * 1024;

  private static final List<String> JVM_VARIABLES =
      List.of(
          "MILLRACE_OPTS",
          "MILLRACE_AOT",
          "KAFKA_OPTS",
          "KAFKA_HEAP_OPTS",
          "KAFKA_JVM_PERFORMANCE_OPTS",
          "JAVA_TOOL_OPTIONS",
          "JDK_JAVA_OPTIONS",
          "_JAVA_OPTIONS");

  private Conditions() {}

  /// The variables and options that make a broker differ from the shipped one.
  static List<String> overrides(Options options, Map<String, String> environment) {
    List<String> overrides = new ArrayList<>(JVM_VARIABLES);
    overrides.removeIf(name -> environment.getOrDefault(name, "").isBlank());
    if (!options.jvmOptions.isEmpty()) {
      overrides.add("--jvm-opts");
    }
    if (options.writeCaching) {
      overrides.add("--write-caching");
    }
    if (options.syncMs != null) {
      overrides.add("--sync-ms " + options.syncMs);
    }
    if (options.iops != null) {
      overrides.add("--iops " + options.iops);
    }
    return overrides;
  }

  static Map<String, String> of(List<BrokerUnderTest> brokers, Options options) {
    Map<String, String> conditions = new LinkedHashMap<>();
    conditions.put(
        "machine",
        "%d processors (%s), %.0f GiB, Linux %s"
            .formatted(
                Runtime.getRuntime().availableProcessors(),
                field("/proc/cpuinfo", "model name"),
                Double.parseDouble(field("/proc/meminfo", "MemTotal").split(" ")[0]) / KIB_PER_GIB,
                System.getProperty("os.version")));
    conditions.put("java", Runtime.version().toString());
    conditions.put("build", buildChecksum(options));
    for (BrokerUnderTest broker : brokers) {
      // A published report omits the local path of the command.
      String version = broker.version();
      conditions.put(
          broker.name(), options.publish == null ? version : version.replaceFirst(", .*", ""));
      conditions.put(broker.name() + "_jvm", String.join(" ", broker.heapAndCollector()));
    }
    List<String> overrides = overrides(options, System.getenv());
    conditions.put(
        "defaults",
        overrides.isEmpty() ? "as shipped" : "changed by " + String.join(", ", overrides));
    if (options.publish == null) {
      conditions.put(
          "warm_up",
          "until JIT compilation settles, with no new run after %d s"
              .formatted(options.maxWarmUpSeconds()));
      conditions.put("runs", "up to %d quiet ones each".formatted(options.runs()));
    }
    conditions.put(
        "other_work",
        "at most %.0f %% of the machine%s"
            .formatted(options.maxNoisePercent, options.quick ? "; quick: a look, no result" : ""));
    return conditions;
  }

  /// Of the product's classes beside this program, and of the command that is measured.
  private static String buildChecksum(Options options) {
    long sum = options.millrace.hashCode();
    URL toolkit = LoadRun.class.getProtectionDomain().getCodeSource().getLocation();
    try (var jars =
        Files.newDirectoryStream(
            Path.of(URI.create(toolkit.toString())).resolveSibling(""), "millrace*.jar")) {
      for (Path jar : jars) {
        try (var zip = new ZipFile(jar.toFile())) {
          sum +=
              zip.stream()
                  .filter(it -> it.getName().endsWith(".class"))
                  .mapToLong(ZipEntry::getCrc)
                  .sum();
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Integer.toHexString((int) sum);
  }

  private static String field(String file, String name) {
    try {
      return Files.readAllLines(Path.of(file)).stream()
          .filter(line -> line.startsWith(name))
          .map(line -> line.substring(line.indexOf(':') + 1).trim())
          .findFirst()
          .orElse("0");
    } catch (IOException e) {
      return "0";
    }
  }
}
