package io.millrace.cli.quota;

import io.millrace.admin.config.QuotaWords;
import io.millrace.admin.recovery.BackupItem.Limit;
import io.millrace.admin.team.TeamOperations.LimitStatus;
import io.millrace.cli.client.AdminCommand;
import io.millrace.cli.client.Change;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.client.Failures;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace quota delete`.
@Command(
    name = "delete",
    description = "Delete some or all quotas of a user, client, address or prefix.")
final class QuotaDelete extends AdminCommand {
  @Parameters(
      arity = "1..*",
      paramLabel = "WORD",
      description = "The entity, as for set; then the quota names (default: all).")
  List<String> words = List.of();

  @Mixin Change change = new Change();

  QuotaDelete(Console console) {
    super(console);
  }

  @Override
  protected void check() {
    change.acts();
    if (LimitWords.parse(words) instanceof LimitWords prefix) {
      prefix.removeFrom(prefix.none());
      return;
    }
    QuotaWords parsed = QuotaWords.parse(words);
    parsed.named();
    parsed.keys();
  }

  private int deleteLimits(LimitWords prefix, Limits limits) {
    Limit current = limits.find(prefix.prefix()).map(LimitStatus::limit).orElse(prefix.none());
    Limit left = prefix.removeFrom(current);
    if (left.equals(current)) {
      throw CommandFailure.failed(
          "prefix " + prefix.prefix() + " has no such limit", "see all: millrace quota list");
    }
    if (change.acts()) {
      limits.write(left);
    }
    limits.print(
        new Limit(
            current.prefix(),
            left.maxPartitions() == null ? current.maxPartitions() : null,
            left.minReplicas() == null ? current.minReplicas() : null,
            left.maxDiskBytes() == null ? current.maxDiskBytes() : null),
        change.acts() ? "deleted" : "would be deleted");
    return ExitCode.OK;
  }

  @Override
  protected int run(Admin admin) {
    if (LimitWords.parse(words) instanceof LimitWords prefix) {
      return deleteLimits(prefix, new Limits(management(admin), console, json.wanted()));
    }
    var all =
        Failures.await("quotas", admin.describeClientQuotas(ClientQuotaFilter.all()).entities());
    QuotaWords parsed = QuotaWords.parse(words).among(all.keySet());
    ClientQuotaEntity entity = parsed.named();
    Map<String, Double> present = new TreeMap<>(all.getOrDefault(entity, Map.of()));
    if (!parsed.keys().isEmpty()) {
      present.keySet().retainAll(parsed.keys());
    }
    if (present.isEmpty()) {
      throw CommandFailure.failed(
          QuotaWords.who(entity.entries()) + " has no such quota", "see all: millrace quota list");
    }
    if (change.acts()) {
      List<Op> changes = present.keySet().stream().map(key -> new Op(key, null)).toList();
      Failures.await(
          QuotaWords.who(entity.entries()),
          admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, changes))).all());
    }
    QuotaText.print(
        console, json.wanted(), entity, present, change.acts() ? "deleted" : "would be deleted");
    return ExitCode.OK;
  }
}
