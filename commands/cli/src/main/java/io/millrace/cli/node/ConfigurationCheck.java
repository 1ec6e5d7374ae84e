package io.millrace.cli.node;

import io.millrace.admin.credential.CertificateStatus.Finding;
import io.millrace.config.AuditSettings;
import io.millrace.config.InvalidConfiguration;
import io.millrace.config.ModuleKeys;
import io.millrace.config.NodeConfig;
import io.millrace.config.PluginChecks;
import io.millrace.console.WebConsole;
import io.millrace.runtime.real.LocalFiles;
import io.millrace.server.FormatOptions;
import io.millrace.server.ListenerSecurity;
import io.millrace.server.Node;
import io.millrace.server.NodeStartException;
import io.millrace.tiering.backup.BackupSettings;
import io.millrace.tiering.store.open.SegmentStores;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.input.NodeProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/// `millrace start --check`: judges a configuration as a start would, and starts nothing.
final class ConfigurationCheck {
  private ConfigurationCheck() {}

  /// Tells what would be started where, and what should be looked at.
  ///
  /// @return an exit status: 0 where a start would go on from here
  /// @throws CommandFailure naming everything that is wrong with the configuration
  static int run(Console console, Map<String, String> properties, FormatChoices choices) {
    FormatOptions format = choices.options();
    NodeConfig config;
    try {
      config = NodeConfig.parse(properties, Map.of(), StoredNodeIds::in);
    } catch (InvalidConfiguration e) {
      throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), "", e);
    }
    NodeProcess.exports(config);
    checkStore(config);
    List<Finding> certificates = checkSecurity(config);
    checkLogFile(config, ModuleKeys.LOG_FILE);
    checkLogFile(config, AuditSettings.FILE);
    Set<Path> directories = new LinkedHashSet<>(config.logDirs());
    directories.add(config.metadataLogDir());
    boolean usable = directories.stream().allMatch(directory -> obstacle(directory) == null);
    if (usable) {
      if (choices.knownData != null) {
        choices.knownData.check(config, format);
      }
      FirstStart first = choices.firstStart;
      checkDirectories(config, first == null ? format : first.check(config, format));
    }
    console.line("The configuration is valid: node " + config.nodeId() + ", " + config.roles());
    console.line("  listeners " + config.properties().getOrDefault("listeners", "by default"));
    for (Path directory : directories) {
      String obstacle = obstacle(directory);
      console.line("  " + directory + "  " + (obstacle == null ? state(directory) : obstacle));
    }
    config.warnings().forEach(warning -> console.line("  warning: " + warning));
    certificates.forEach(it -> console.line("  warning: " + it.text() + ". " + it.remedy()));
    return usable ? ExitCode.OK : ExitCode.FAILED;
  }

  private static List<Finding> checkSecurity(NodeConfig config) {
    try {
      List<Finding> findings =
          ListenerSecurity.check(config, LocalFiles.disk(), System.currentTimeMillis());
      if (findings.stream().filter(Finding::error).findFirst().orElse(null)
          instanceof Finding error) {
        throw CommandFailure.failed(
            "other nodes or clients could not connect to this node: " + error.text(),
            error.remedy());
      }
      WebConsole.check(config);
      PluginChecks.instantiateAll(config.values());
      return findings;
    } catch (ConfigException | NodeStartException | IOException e) {
      throw new CommandFailure(ExitCode.FAILED, "the node cannot start: " + e.getMessage(), "", e);
    }
  }

  private static void checkDirectories(NodeConfig config, FormatOptions format) {
    List<String> problems = Node.checkDirectories(config, format);
    if (!problems.isEmpty()) {
      throw CommandFailure.failed("the node cannot start: " + String.join("\n", problems), "");
    }
  }

  private static void checkLogFile(NodeConfig config, String key) {
    String name = config.properties().getOrDefault(key, "").strip();
    Path file = Path.of(name);
    boolean writable =
        Files.exists(file)
            ? Files.isWritable(file) && !Files.isDirectory(file)
            : obstacle(file) == null;
    if (!name.isEmpty() && !writable) {
      throw CommandFailure.failed(
          "the log cannot be written to " + file,
          "set " + key + " to a file that this user may write");
    }
  }

  private static void checkStore(NodeConfig config) {
    if (config.roles().broker()) {
      try {
        if (config.values().getBoolean("remote.log.storage.system.enable")) {
          SegmentStores.check(config.properties(), LocalFiles.disk());
        }
        BackupSettings.of(config.properties(), LocalFiles.disk());
      } catch (ConfigException e) {
        throw CommandFailure.usage(String.valueOf(e.getMessage()), "");
      }
    }
  }

  private static String state(Path directory) {
    Path identity = directory.resolve("meta.properties");
    if (!Files.exists(identity)) {
      return "is not formatted yet";
    }
    return "belongs to cluster " + NodeProperties.read(identity).getOrDefault("cluster.id", "?");
  }

  /// Why a node could not keep its data there; null where it could.
  private static @Nullable String obstacle(Path directory) {
    Path there = directory.toAbsolutePath();
    while (there != null && !Files.exists(there)) {
      there = there.getParent();
    }
    if (there == null) {
      return "CANNOT BE MADE";
    }
    if (!Files.isDirectory(there)) {
      return "CANNOT BE USED: " + there + " is a file";
    }
    return Files.isWritable(there)
        ? null
        : "CANNOT BE WRITTEN by "
            + System.getProperty("user.name")
            + ": grant that user write access to "
            + there;
  }
}
