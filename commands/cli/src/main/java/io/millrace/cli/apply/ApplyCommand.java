package io.millrace.cli.apply;

import io.millrace.admin.acl.AclWords;
import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.plan.Review;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.cli.acl.Acls;
import io.millrace.cli.client.AdminCommand;
import io.millrace.cli.command.AcceptOption;
import io.millrace.cli.command.PlanOutput;
import io.millrace.cli.user.Users;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.TerminalText;
import io.millrace.toolkit.apply.Plan;
import io.millrace.toolkit.apply.Reconciliation;
import io.millrace.toolkit.apply.Step;
import io.millrace.toolkit.apply.Step.Action;
import io.millrace.toolkit.manifest.Manifest;
import io.millrace.toolkit.manifest.ManifestReader;
import io.millrace.toolkit.manifest.Passwords;
import io.millrace.toolkit.manifest.Scope;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace apply`.
@Command(
    name = "apply",
    description = {
      "Make the cluster match YAML files. Prints the differences; --execute applies them.",
      "Reads Strimzi's KafkaTopic and KafkaUser, and KafkaGroup, KafkaAcl, KafkaQuota, KafkaTopicLimit and Scope."
    })
public final class ApplyCommand extends AdminCommand {
  private static final int LISTED_PROBLEMS = 20;

  @Option(
      names = {"-f", "--file"},
      required = true,
      paramLabel = "PATH",
      description = "A file, a folder with its subfolders, or - for standard input. Repeatable.")
  List<String> paths = List.of();

  @Option(names = "--execute", description = "Apply the differences.")
  boolean execute;

  @Option(names = "--check", description = "Exit with 1 if the cluster differs from the files.")
  boolean drift;

  @Option(
      names = "--prune",
      description = "Also delete what the files' Scope covers and they lack.")
  boolean prune;

  @Option(
      names = "--secrets",
      paramLabel = "DIR",
      description =
          "A folder with passwords in the files SECRET/KEY. The variables MILLRACE_SECRET_<SECRET>_<KEY> take precedence.")
  @Nullable Path secrets;

  @Option(
      names = "--set-passwords",
      description = "Set the passwords of existing users, instead of testing them by signing in.")
  boolean setPasswords;

  @Mixin AcceptOption accept = new AcceptOption();

  private @Nullable Manifest manifest;

  public ApplyCommand(Console console) {
    super(console);
  }

  @Override
  protected void check() {
    if (drift && (execute || setPasswords)) {
      throw CommandFailure.usage(
          "--check excludes --execute and --set-passwords", "check in a second run");
    }
    if (secrets != null && !Files.isDirectory(secrets)) {
      throw CommandFailure.usage("--secrets " + secrets + " is not a folder", "check the path");
    }
    manifest = ManifestReader.read(paths, console.in(), new Passwords(secrets, System.getenv()));
    List<Scope> scopes = manifest.scopes();
    if (prune && (scopes.isEmpty() || scopes.stream().anyMatch(it -> it.clusterIds().isEmpty()))) {
      throw CommandFailure.usage(
          "--prune needs a Scope in the files, and clusterIds in each Scope",
          "for example: {apiVersion: millrace.io/v1, kind: Scope, metadata: {name: orders}, spec: {clusterIds: [ID], topics: [orders.*]}}");
    }
  }

  @Override
  protected int run(Admin admin) {
    Manifest files = Objects.requireNonNull(manifest);
    var management = new ManagementClient(admin, client.timeoutSeconds() * 1_000);
    var run = new Reconciliation(management, files, clientConfig, Users.own(clientConfig), prune);
    Plan plan = run.plan(setPasswords);
    plan.notes.addAll(0, files.notes());
    if (!drift && plan.refusals.isEmpty()) {
      run.validate(plan);
      if (plan.steps.stream().anyMatch(ApplyCommand::addsNetwork)) {
        Acls.requireNetworks(admin);
      }
    }
    Review risks = Review.of(List.copyOf(plan.risks));
    if (!json.wanted()) {
      print(plan, risks);
    }
    boolean acts =
        execute
            && plan.refusals.isEmpty()
            && plan.lacks.isEmpty()
            && risks.unaccepted(accept.names()).isEmpty();
    List<String> errors = acts ? run.execute(plan) : List.of();
    if (json.wanted()) {
      console.json(json(plan, risks, acts, errors));
    }
    if (!plan.refusals.isEmpty() || (execute && !plan.lacks.isEmpty())) {
      throw failure(
          Stream.concat(plan.refusals.stream(), plan.lacks.stream()).toList(),
          "nothing was changed");
    }
    if (execute) {
      accept.require(risks);
    }
    if (!errors.isEmpty()) {
      throw failure(errors, "the run is incomplete, and can be repeated");
    }
    if (!json.wanted()) {
      summarize(plan);
    }
    if (!plan.unknown.isEmpty()) {
      throw failure(
          plan.unknown.stream()
              .map(it -> "not compared, because you may not see it: " + it)
              .toList(),
          "ask for the missing ACL, or move that to the files of somebody who has it");
    }
    return drift && !plan.steps.isEmpty() ? ExitCode.FAILED : ExitCode.OK;
  }

  private static boolean addsNetwork(Step step) {
    return step.action() == Action.CREATE
        && step.item() instanceof BackupItem.Acl acl
        && acl.host().contains("/");
  }

  private static CommandFailure failure(List<String> problems, String remedy) {
    int more = problems.size() - LISTED_PROBLEMS;
    return CommandFailure.failed(
        problems.stream().limit(LISTED_PROBLEMS).collect(Collectors.joining("\n  "))
            + (more > 0 ? "\n  and " + more + " more; --json lists all" : ""),
        remedy);
  }

  private void print(Plan plan, Review risks) {
    for (Step step : plan.steps) {
      String sign =
          switch (step.action()) {
            case CREATE -> "+ ";
            case CHANGE -> "~ ";
            case DELETE -> "- ";
            case KEEP -> "! ";
          };
      String reason = step.reason().isEmpty() ? "" : " is not in the files: " + step.reason();
      console.line(TerminalText.oneLine(sign + step.item().describe() + reason));
      step.details().forEach(it -> console.line("    " + TerminalText.oneLine(it)));
    }
    console.flush();
    PlanOutput.print(console, risks);
    plan.notes.forEach(it -> console.note(TerminalText.oneLine(it)));
    if (!execute) {
      plan.lacks.forEach(it -> console.note("needed for --execute: " + TerminalText.oneLine(it)));
    }
  }

  private void summarize(Plan plan) {
    if (plan.steps.isEmpty()) {
      console.line(
          plan.unknown.isEmpty() ? "no differences" : "no differences in the visible part");
      return;
    }
    console.line(
        String.format(
            execute
                ? "%d created, %d changed, %d deleted, %d not in the files"
                : "%d to create, %d to change, %d to delete, %d not in the files",
            plan.count(Action.CREATE),
            plan.count(Action.CHANGE),
            plan.count(Action.DELETE),
            plan.count(Action.KEEP)));
    if (!execute && !drift && plan.count(Action.KEEP) < plan.steps.size()) {
      console.note("Nothing was changed. Add --execute to apply this plan.");
    }
  }

  private static Map<String, Object> json(
      Plan plan, Review risks, boolean executed, List<String> errors) {
    var steps =
        plan.steps.stream()
            .map(it ->
                Json.object(
                    "action", AclWords.word(it.action()),
                    "item", it.item().describe(),
                    "details", it.details(),
                    "reason", it.reason()))
            .toList();
    return Json.object(
        "steps",
        steps,
        "unknown",
        List.copyOf(plan.unknown),
        "lacks",
        plan.lacks,
        "notes",
        plan.notes,
        "review",
        ApiJson.toMap(new Review(plan.refusals, risks.risks())),
        "executed",
        executed,
        "errors",
        errors);
  }
}
