package io.millrace.cli.quota;

import io.millrace.admin.config.QuotaWords;
import io.millrace.admin.recovery.BackupItem.Quota;
import io.millrace.admin.team.TeamOperations.LimitStatus;
import io.millrace.cli.client.AdminCommand;
import io.millrace.cli.client.OwnRights;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.client.Failures;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace quota list`.
@Command(
    name = "list",
    description = "List quotas and the limits of prefixes, in the syntax of set.")
final class QuotaList extends AdminCommand {
  @Parameters(
      arity = "0..*",
      paramLabel = "WHO",
      description = "Filter by user NAME, client ID, ip ADDRESS or prefix NAME.")
  List<String> words = List.of();

  QuotaList(Console console) {
    super(console);
  }

  @Override
  protected void check() {
    QuotaWords.parse(words.size() == 2 && LimitWords.parse(words) != null ? List.of() : words)
        .requireNothingElse();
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

  private Map<ClientQuotaEntity, Map<String, Double>> quotas(Admin admin) {
    QuotaWords who = QuotaWords.parse(words);
    try {
      var found = describe(admin, who);
      return found.isEmpty() ? describe(admin, who.normalized()) : found;
    } catch (CommandFailure refusal) {
      Map<ClientQuotaEntity, Map<String, Double>> own = new HashMap<>();
      for (Quota quota : OwnRights.after(refusal, management(admin), console).quotas()) {
        own.computeIfAbsent(quota.quotaEntity(), _ -> new TreeMap<>())
            .put(quota.key(), quota.value());
      }
      var wanted = who.among(own.keySet()).entity().entrySet();
      own.keySet().removeIf(it -> !it.entries().entrySet().containsAll(wanted));
      return own;
    }
  }

  @Override
  protected int run(Admin admin) {
    var limits = new Limits(management(admin), console, json.wanted());
    List<LimitStatus> prefixes;
    Map<ClientQuotaEntity, Map<String, Double>> found = Map.of();
    if (LimitWords.parse(words) instanceof LimitWords prefix) {
      prefixes = limits.find(prefix.prefix()).stream().toList();
    } else {
      found = quotas(admin);
      prefixes = words.isEmpty() ? limits.read().orElse(List.of()) : List.of();
    }
    found.entrySet().stream()
        .sorted(Comparator.comparing(entry -> QuotaWords.who(entry.getKey().entries())))
        .forEach(
            entry -> QuotaText.print(console, json.wanted(), entry.getKey(), entry.getValue(), ""));
    prefixes.forEach(limits::print);
    if (found.isEmpty() && prefixes.isEmpty() && !json.wanted()) {
      console.note("There is no such quota.");
    }
    return ExitCode.OK;
  }
}
