package io.millrace.cli.quota;

import io.millrace.admin.config.QuotaWords;
import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.client.Failures;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace quota list`.
@Command(name = "list", description = "List quotas, in the syntax of set.")
final class QuotaList extends AdminCommand {
  @Parameters(
      arity = "0..*",
      paramLabel = "WHO",
      description = "Filter by user NAME, client ID or ip ADDRESS.")
  List<String> words = List.of();

  QuotaList(Console console) {
    super(console);
  }

  @Override
  protected void check() {
    QuotaWords.parse(words).requireNothingElse();
  }

  private static Map<ClientQuotaEntity, Map<String, Double>> describe(Admin admin, QuotaWords who) {
    List<ClientQuotaFilterComponent> parts = new ArrayList<>();
    who.entity().forEach((type, name) -> parts.add(part(type, name)));
    return Failures.await(
        "quotas", admin.describeClientQuotas(ClientQuotaFilter.contains(parts)).entities());
  }

  private static ClientQuotaFilterComponent part(String type, @Nullable String name) {
    return name == null
        ? ClientQuotaFilterComponent.ofDefaultEntity(type)
        : ClientQuotaFilterComponent.ofEntity(type, name);
  }

  @Override
  protected int run(Admin admin) {
    QuotaWords who = QuotaWords.parse(words);
    var found = describe(admin, who);
    if (found.isEmpty()) {
      found = describe(admin, who.normalized());
    }
    found.entrySet().stream()
        .sorted(Comparator.comparing(entry -> QuotaWords.who(entry.getKey().entries())))
        .forEach(
            entry -> QuotaText.print(console, json.wanted(), entry.getKey(), entry.getValue(), ""));
    if (found.isEmpty() && !json.wanted()) {
      console.note("There is no such quota.");
    }
    return ExitCode.OK;
  }
}
