package io.millrace.cli.tier;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.plan.Review;
import io.millrace.admin.recovery.Backup;
import io.millrace.admin.recovery.BackupContents;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.admin.recovery.RecoveryOperations;
import io.millrace.admin.recovery.RecoveryOperations.RestoreRequest;
import io.millrace.admin.report.MetadataStatus;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.TerminalText;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.client.PortProbe;
import io.millrace.toolkit.tier.OpenStore;
import io.millrace.toolkit.tier.RestoreTarget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicIdPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace backup restore`. The brokers review all steps before the first is applied.
///
/// 1. Users, ACLs, quotas and broker defaults, so that no record is ever unprotected.
/// 2. The topics in the store, including those created after the backup.
/// 3. The other topics, and the settings and offsets of groups.
@Command(
    name = "restore",
    description = {
      "Restore a backup, and the tiered topics of the store with their records.",
      "Creates only what the cluster lacks, so it can be repeated."
    })
final class BackupRestore extends RestoreCommand {
  private static final int LISTED_ITEMS = 50;

  @Mixin BackupSource input = new BackupSource();

  @Option(
      names = "--skip",
      paramLabel = "KIND",
      split = ",",
      description =
          "Leave out topics, settings, acls, users, quotas, limits, offsets or revocations.")
  List<String> skipped = new ArrayList<>();

  BackupRestore(Console console) {
    super(console);
  }

  @Override
  protected void check() {
    super.check();
    input.check(source);
    Set<String> kinds = BackupContents.of(List.of()).byKind().keySet();
    if (!kinds.containsAll(skipped)) {
      throw CommandFailure.usage("--skip names an unknown kind", "use " + String.join(", ", kinds));
    }
  }

  @Override
  protected int run(Admin admin) {
    ManagementClient management = RestoreTarget.management(admin);
    String incarnation =
        Failures.await("the cluster", management.read(MetadataStatus.OPERATION, new NoParameters()))
            .brokers()
            .values()
            .stream()
            .map(MetadataStatus::incarnationId)
            .findFirst()
            .orElse("");
    try (OpenStore store = source.namesStore() ? new OpenStore(source.settings()) : null) {
      if (store != null || drill) {
        RestoreTarget.of(admin).checkBrokers(drill);
      }
      Backup backup = input.read(store, ids -> BackupSource.latestForRestore(ids, incarnation));
      Collection<List<TopicIdPartition>> stored =
          store == null || skipped.contains("topics") ? List.of() : store.allTopics();
      var plan = plan(management, backup, select(backup, stored));
      Review review =
          store == null ? plan.review() : plan.review().and(review(admin, store, stored));
      if (!json.wanted()) {
        print(backup, plan);
      }
      requireConsent(review);
      maybeApply(management, backup, plan.missing().filter(BackupContents::precedesTopics));
      int status = store == null ? ExitCode.OK : restoreTopics(admin, store, stored);
      maybeApply(
          management, backup, plan.missing().filter(Predicate.not(BackupContents::precedesTopics)));
      if (json.wanted()) {
        console.json(
            Json.object(
                "backup",
                BackupOutput.json(backup),
                "creates",
                names(plan.missing()),
                "different",
                plan.different(),
                "review",
                ApiJson.toMap(review),
                "executed",
                execute));
      } else if (execute) {
        console.line(
            status == ExitCode.OK
                ? "the backup is restored"
                : "the backup is restored, except for the failed topics and their offsets");
      } else {
        console.note("Nothing was changed. Add --execute to apply this plan.");
      }
      return status;
    }
  }

  private BackupContents select(Backup backup, Collection<List<TopicIdPartition>> stored) {
    Set<String> fromStore =
        stored.stream().map(topic -> topic.getFirst().topic()).collect(Collectors.toSet());
    var kinds = backup.contents().byKind();
    skipped.forEach(kinds::remove);
    return BackupContents.of(
        kinds.values().stream()
            .flatMap(List::stream)
            .filter(item ->
                !(item instanceof BackupItem.Topic topic && fromStore.contains(topic.name())))
            .toList());
  }

  private RecoveryOperations.RestorePlan plan(
      ManagementClient management, Backup backup, BackupContents contents) {
    List<BackupItem> missing = new ArrayList<>();
    List<String> different = new ArrayList<>();
    Review review = Review.SAFE;
    for (BackupContents part : contents.parts()) {
      RestoreTarget.allowSlowCall(client.hasTimeout());
      var plan =
          Failures.await(
              "the plan", management.read(RecoveryOperations.RESTORE, request(backup, part)));
      missing.addAll(plan.missing().items());
      different.addAll(plan.different());
      review = review.and(plan.review());
    }
    return new RecoveryOperations.RestorePlan(BackupContents.of(missing), different, review);
  }

  private void maybeApply(ManagementClient management, Backup backup, BackupContents contents) {
    if (!execute) {
      return;
    }
    for (BackupContents part : contents.parts()) {
      RestoreTarget.allowSlowCall(client.hasTimeout());
      Failures.await(
          "the restore is incomplete, and can be repeated",
          management.apply(
              RecoveryOperations.RESTORE, UUID.randomUUID().toString(), request(backup, part)));
    }
  }

  private RestoreRequest request(Backup backup, BackupContents part) {
    return new RestoreRequest(
        backup.incarnationId(),
        part,
        replicas == null ? null : Integer.valueOf(replicas),
        accept.names());
  }

  private void print(Backup backup, RecoveryOperations.RestorePlan plan) {
    BackupOutput.print(console, backup);
    list("creates", names(plan.missing()));
    list("keeps a different", plan.different());
    console.flush();
    if (PortProbe.usesTls(clientConfig)) {
      console.note(
          "A new cluster accepts the certificates that were revoked after this backup. Find them with millrace cert list --profile NAME, and revoke them again.");
    }
  }

  private void list(String action, List<String> items) {
    items.stream()
        .limit(LISTED_ITEMS)
        .forEach(item -> console.line("  " + action + " " + TerminalText.oneLine(item)));
    if (items.size() > LISTED_ITEMS) {
      console.line("  and " + (items.size() - LISTED_ITEMS) + " more; --json lists all");
    }
  }

  private static List<String> names(BackupContents contents) {
    return contents.items().stream().map(BackupItem::describe).toList();
  }
}
