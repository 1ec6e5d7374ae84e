package io.millrace.admin.config;

import io.millrace.admin.plan.Plan;
import io.millrace.admin.text.ShellCommand;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// Sets or unsets settings of one resource.
///
/// @param operations either all SET or all DELETE, as one command expresses them
/// @param undo the command that restores the previous state; null if there is none
public record ConfigChange(
    ConfigResource resource, List<AlterConfigOp> operations, Plan plan, @Nullable String undo) {
  private static final String HIDDEN = "(hidden)";

  /// @param value null to unset the key
  public static AlterConfigOp operation(String key, @Nullable String value) {
    return new AlterConfigOp(
        new ConfigEntry(key, value),
        value == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET);
  }

  public static ConfigChange read(
      Admin admin, ConfigResource resource, List<AlterConfigOp> operations) {
    return of(ConfigSnapshot.read(admin, resource, unsets(operations)), operations);
  }

  public static ConfigChange of(ConfigSnapshot snapshot, List<AlterConfigOp> operations) {
    ConfigResource resource = snapshot.resource();
    List<Plan.Row> rows = operations.stream().map(it -> row(snapshot, it.configEntry())).toList();
    List<String> keys = rows.stream().map(Plan.Row::what).toList();
    List<String> target = target(resource);
    var plan =
        new Plan(
            (unsets(operations) ? "Unset " : "Set ")
                + String.join(", ", keys)
                + " of "
                + String.join(" ", target),
            rows,
            command(resource, operations),
            rows.stream().anyMatch(row -> row.loses() != null) ? target.getLast() : null,
            null);
    String key = keys.getFirst();
    String undo =
        keys.size() > 1 || snapshot.isSensitive(key)
            ? null
            : command(resource, List.of(operation(key, snapshot.override(key))));
    return new ConfigChange(resource, operations, plan, undo);
  }

  private static Plan.Row row(ConfigSnapshot snapshot, ConfigEntry change) {
    String key = change.name();
    String effect = change.value() == null ? "The inherited value applies." : null;
    if (snapshot.isSensitive(key)) {
      return new Plan.Row(key, HIDDEN, HIDDEN, effect, null);
    }
    String before = snapshot.effective(key);
    String after = change.value() == null ? snapshot.inherited(key) : change.value();
    boolean broker = snapshot.resource().type() == ConfigResource.Type.BROKER;
    String loss = RecordLoss.of(broker ? key.replaceFirst("^log\\.", "") : key, before, after);
    return new Plan.Row(
        key,
        before,
        after,
        broker && loss != null ? "Affects every topic without its own value." : effect,
        loss);
  }

  private static boolean unsets(List<AlterConfigOp> operations) {
    return operations.getFirst().opType() == AlterConfigOp.OpType.DELETE;
  }

  private static List<String> target(ConfigResource resource) {
    return List.of(
        resource.type().name().toLowerCase(Locale.ROOT).replace('_', '-'),
        resource.isDefault() ? "default" : resource.name());
  }

  private static String command(ConfigResource resource, List<AlterConfigOp> operations) {
    return new ShellCommand(unsets(operations) ? "config unset" : "config set")
        .arguments(target(resource))
        .arguments(
            operations.stream()
                .map(AlterConfigOp::configEntry)
                .map(it -> it.value() == null ? it.name() : it.name() + "=" + it.value())
                .toList())
        .toString();
  }

  /// @param validateOnly the cluster checks the change without applying it
  public KafkaFuture<Void> apply(Admin admin, boolean validateOnly) {
    return admin
        .incrementalAlterConfigs(
            Map.of(resource, operations), new AlterConfigsOptions().validateOnly(validateOnly))
        .all();
  }
}
