package io.millrace.cli.quota;

import io.millrace.admin.config.QuotaWords;
import io.millrace.admin.recovery.BackupItem.Limit;
import io.millrace.admin.team.TeamOperations.LimitStatus;
import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.client.Failures;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace quota set`.
@Command(
    name = "set",
    description = {
      "Set per-broker quotas; other quotas of the entity are unchanged.",
      "Users and clients: producer_byte_rate, consumer_byte_rate, request_percentage,"
          + " controller_mutation_rate. Addresses: connection_creation_rate.",
      "A prefix of topic names, for the whole cluster: max_partitions, min_replicas, max_disk_bytes."
    })
final class QuotaSet extends AdminCommand {
  @Parameters(
      arity = "1..*",
      paramLabel = "WORD",
      description = {
        "The entity: user NAME, client ID, both, ip ADDRESS, or prefix NAME; a client may be default.",
        "Then the quotas: KEY=VALUE, for example producer_byte_rate=10MB."
      })
  List<String> words = List.of();

  QuotaSet(Console console) {
    super(console);
  }

  @Override
  protected void check() {
    if (LimitWords.parse(words) instanceof LimitWords prefix) {
      prefix.assignIn(prefix.none());
      return;
    }
    QuotaWords parsed = QuotaWords.parse(words).normalized();
    parsed.named();
    parsed.quotas();
  }

  @Override
  protected int run(Admin admin) {
    if (LimitWords.parse(words) instanceof LimitWords prefix) {
      var limits = new Limits(management(admin), console, json.wanted());
      Limit limit =
          prefix.assignIn(
              limits.find(prefix.prefix()).map(LimitStatus::limit).orElse(prefix.none()));
      limits.write(limit);
      limits.print(limit, "set");
      return ExitCode.OK;
    }
    QuotaWords parsed = QuotaWords.parse(words).normalized();
    ClientQuotaEntity entity = parsed.named();
    Map<String, Double> quotas = parsed.quotas();
    List<Op> changes =
        quotas.entrySet().stream().map(quota -> new Op(quota.getKey(), quota.getValue())).toList();
    Failures.await(
        QuotaWords.who(entity.entries()),
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, changes))).all());
    QuotaText.print(console, json.wanted(), entity, quotas, "set");
    return ExitCode.OK;
  }
}
