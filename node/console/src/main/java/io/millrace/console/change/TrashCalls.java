package io.millrace.console.change;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.plan.Plan;
import io.millrace.admin.plan.PlannedChange;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.text.ShellCommand;
import io.millrace.admin.trash.TrashEntry;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.console.access.NodeRights;
import io.millrace.console.call.Call;
import io.millrace.console.call.Coverage;
import io.millrace.console.call.Routes;
import io.millrace.console.call.Visitor;
import io.millrace.console.report.Reports;
import io.millrace.server.NodeView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The trash page. The broker plans, authorizes and audits its actions.
///
/// @param masked whether `console.masks` has rules. They name topics, so a new name would bypass
///   them
public record TrashCalls(NodeView node, boolean masked) {
  private static final int MAX_ROWS = 500;

  record Row(
      String id,
      String type,
      String name,
      String cause,
      long removedMs,
      @Nullable Long expiresMs,
      long offsets,
      int partitions) {}

  public void addTo(Routes routes) {
    routes.get("trash", this::list);
    Planners.add(routes, "restore-trash", this::restore);
    Planners.add(routes, "purge-trash", this::purge);
  }

  private void list(Call call) throws CallFailure, IOException, InterruptedException {
    TrashOperations.Listing listing =
        read(call.visitor(), TrashOperations.LIST, new NoParameters());
    call.answer(
        Map.of(
            "total",
            listing.entries().size(),
            "warnings",
            listing.warnings(),
            "coverage",
            Coverage.first(MAX_ROWS, listing.entries().size())
                .and(
                    Coverage.cut("Warnings: " + String.join("; ", listing.warnings()) + ".")
                        .when(!listing.warnings().isEmpty()))
                .and(
                    Coverage.failed("Entries may be missing.")
                        .when(!listing.unavailable().isEmpty()))
                .and(Coverage.visibleTo(call.visitor(), ResourceType.TOPIC))
                .and(Coverage.visibleTo(call.visitor(), ResourceType.GROUP)),
            "rows",
            listing.entries().stream()
                .limit(MAX_ROWS)
                .map(it ->
                    new Row(
                        it.id(),
                        it.type(),
                        it.name(),
                        it.cause(),
                        it.removedMs(),
                        it.expiresMs(),
                        it.offsetCount(),
                        it.partitions().size()))
                .toList()));
  }

  private PlannedChange restore(Visitor visitor, JsonNode request)
      throws CallFailure, InterruptedException {
    String as = request.path("as").asText(null);
    var plan =
        read(
            visitor,
            TrashOperations.RESTORE,
            new TrashOperations.Restore(
                request.path("id").asText(), null, as, List.of(), List.of()));
    TrashEntry entry = plan.entry();
    List<Plan.Row> rows = new ArrayList<>();
    plan.partitions().stream()
        .sorted(
            Comparator.comparing(
                Risk.Range::partition,
                Comparator.comparing(TopicPartition::topic)
                    .thenComparingInt(TopicPartition::partition)))
        .limit(MAX_ROWS)
        .forEach(it ->
            rows.add(new Plan.Row(it.partition().toString(), null, plan.describe(it), null, null)));
    plan.settings().forEach((key, value) -> rows.add(new Plan.Row(key, null, value, null, null)));
    plan.groups()
        .forEach(group ->
            rows.add(new Plan.Row("group " + group, null, null, "Its offsets are restored", null)));
    if (!plan.notes().isEmpty()) {
      rows.add(new Plan.Row(entry.resource(), null, null, String.join(" ", plan.notes()), null));
    }
    boolean renamed = !plan.target().equals(entry.name());
    ShellCommand command = new ShellCommand("trash restore", entry.id()).flag("--execute");
    return new Plan(
            "Restore " + entry.resource(),
            rows,
            (renamed ? command.option("--as", plan.target()) : command).toString(),
            null,
            renamed && masked ? "console.masks may not cover the new name. Use the command." : null)
        .reviewed(plan.review())
        .with(_ -> {
          var restore = plan.request(List.of(), plan.review().requiredConsent());
          apply(visitor, TrashOperations.RESTORE, restore);
          return new Plan.Done("Restored " + entry.type() + " " + plan.target() + ".", null);
        });
  }

  private PlannedChange purge(Visitor visitor, JsonNode request)
      throws CallFailure, InterruptedException {
    var plan =
        read(
            visitor,
            TrashOperations.PURGE,
            new TrashOperations.Purge(request.path("id").asText(), null, List.of()));
    TrashEntry entry = plan.entries().getFirst();
    return new Plan(
            "Purge " + entry.resource(),
            List.of(),
            new ShellCommand("trash purge", entry.id()).flag("--execute").toString(),
            entry.name(),
            null)
        .reviewed(plan.review())
        .with(_ -> {
          apply(
              visitor,
              TrashOperations.PURGE,
              new TrashOperations.Purge(entry.id(), entry.type(), plan.review().requiredConsent()));
          return new Plan.Done("Purged " + entry.resource() + ".", null);
        });
  }

  private <Q, R> R read(Visitor visitor, Operation<Q, R> operation, Q request)
      throws CallFailure, InterruptedException {
    if (!node.config().roles().broker()) {
      throw CallFailure.badRequest("Open a broker's console to see the trash");
    }
    try {
      return Reports.await(
          node.operations()
              .read(NodeRights.caller(visitor, ApiKeys.DESCRIBE_CONFIGS), operation, request));
    } catch (ResourceNotFoundException _) {
      throw CallFailure.notFound("This entry");
    } catch (AuthorizationException e) {
      throw new CallFailure(403, String.valueOf(e.getMessage()));
    }
  }

  private <Q> void apply(Visitor visitor, Operation<Q, ?> operation, Q request)
      throws InterruptedException {
    Reports.await(
        node.operations()
            .applyJson(
                NodeRights.caller(visitor, ApiKeys.INCREMENTAL_ALTER_CONFIGS),
                operation,
                UUID.randomUUID().toString(),
                ApiJson.write(request)));
  }
}
