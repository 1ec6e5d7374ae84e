package io.millrace.cli.config;

import io.millrace.admin.change.Change.Configure;
import io.millrace.admin.config.ConfigChange;
import io.millrace.admin.plan.Plan;
import io.millrace.admin.plan.Review;
import io.millrace.cli.client.Change;
import io.millrace.cli.client.ReviewedCommand;
import io.millrace.cli.command.PlanOutput;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.client.Failures;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import picocli.CommandLine.Mixin;

/// The common part of `config set` and `config unset`.
abstract class ConfigCommand extends ReviewedCommand {
  @Mixin ConfigTarget target = new ConfigTarget();

  @Mixin Change mode = new Change();

  ConfigCommand(Console console) {
    super(console);
  }

  /// @param verb `set` or `unset`
  /// @param arguments the keys or settings, for the output
  final int alter(Admin admin, List<AlterConfigOp> operations, String verb, Object arguments) {
    boolean acts = mode.acts();
    var change =
        Failures.call(
            target.toString(), () -> ConfigChange.read(admin, target.resource(), operations));
    Review review = review(admin, Configure.of(change), acts);
    // Without consent the broker would refuse the validation too, and a dry run would show no plan.
    if (review.unaccepted(accept.names()).isEmpty()) {
      Failures.await(target.toString(), change.apply(admin, !acts));
    }
    Plan plan = change.plan().reviewed(review);
    if (json.wanted()) {
      console.json(
          Json.object(
              "type",
              target.type,
              "name",
              target.name,
              verb,
              arguments,
              "applied",
              acts,
              "plan",
              PlanOutput.json(plan)));
    } else if (acts) {
      console.line(target + ": " + verb + " " + arguments);
    } else {
      console.line(plan.title() + " (dry run)");
      PlanOutput.print(console, plan);
    }
    return ExitCode.OK;
  }
}
