package io.millrace.cli.config;

import io.millrace.admin.config.ConfigChange;
import io.millrace.admin.config.SettingUnits;
import io.millrace.admin.text.Secrets;
import io.millrace.toolkit.Console;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace config set`.
@Command(name = "set", description = "Change the given settings.")
public final class ConfigSet extends ConfigCommand {

  @Parameters(
      index = "2..*",
      arity = "1..*",
      paramLabel = "KEY=VALUE",
      description = "For example retention.ms=7d or segment.bytes=256MiB.")
  Map<String, String> settings = new LinkedHashMap<>();

  public ConfigSet(Console console) {
    super(console);
  }

  @Override
  protected void check() {
    super.check();
    settings = SettingUnits.convert(settings);
  }

  @Override
  protected int run(Admin admin) {
    Map<String, String> shown = new LinkedHashMap<>(settings);
    shown.replaceAll((key, value) -> Secrets.has(key) ? "(hidden)" : value);
    return alter(
        admin,
        settings.entrySet().stream()
            .map(it -> ConfigChange.operation(it.getKey(), it.getValue()))
            .toList(),
        "set",
        shown);
  }
}
