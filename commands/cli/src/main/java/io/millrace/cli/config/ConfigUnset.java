package io.millrace.cli.config;

import io.millrace.admin.config.ConfigChange;
import io.millrace.toolkit.Console;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace config unset`.
@Command(name = "unset", description = "Remove overrides, so that the inherited values apply.")
public final class ConfigUnset extends ConfigCommand {

  @Parameters(
      index = "2..*",
      arity = "1..*",
      paramLabel = "KEY",
      description = "For example retention.ms.")
  List<String> keys = List.of();

  public ConfigUnset(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    return alter(
        admin, keys.stream().map(key -> ConfigChange.operation(key, null)).toList(), "unset", keys);
  }
}
