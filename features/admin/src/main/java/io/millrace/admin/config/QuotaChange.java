package io.millrace.admin.config;

import io.millrace.admin.plan.Plan;
import io.millrace.admin.text.Counts;
import io.millrace.admin.text.ShellCommand;
import java.util.List;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/// Sets or deletes one client quota.
///
/// @param before null if the quota is not set
/// @param after null to delete it
public record QuotaChange(
    ClientQuotaEntity entity, String key, @Nullable Double before, @Nullable Double after) {
  public Plan plan() {
    String effect =
        after == null
            ? "A less specific quota applies, if there is one."
            : "Each broker enforces it separately.";
    return new Plan(
        (after == null ? "Delete " : "Set ") + subject(),
        List.of(new Plan.Row(key, text(before), text(after), effect, null)),
        command(after),
        null,
        before == null && after == null ? "This quota does not exist" : null);
  }

  public Plan.Done done() {
    return new Plan.Done((after == null ? "Deleted " : "Set ") + subject(), command(before));
  }

  private String subject() {
    return key + " of " + QuotaWords.who(entity.entries());
  }

  private static @Nullable String text(@Nullable Double value) {
    return value == null ? null : Counts.plain(value);
  }

  private String command(@Nullable Double value) {
    return new ShellCommand(value == null ? "quota delete" : "quota set")
        .arguments(QuotaWords.words(entity.entries()))
        .arguments(List.of(value == null ? key : key + "=" + text(value)))
        .toString();
  }
}
