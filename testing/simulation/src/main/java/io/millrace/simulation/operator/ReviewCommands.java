package io.millrace.simulation.operator;

import io.millrace.admin.change.ChangePlan;
import io.millrace.admin.change.ChangeRequest;
import io.millrace.simulation.program.Options;
import java.util.List;

/// The `change` operation. Once it has protected a topic, the other commands meet refusals, which
/// the model checks to have no effect.
final class ReviewCommands {
  private ReviewCommands() {}

  static List<Command> all() {
    return List.of(
        new Command(
            ChangePlan.OPERATION.name(),
            3,
            Options.parse(
                "topic=TOPIC set=change.consent.required=true|change.consent.required=false|retention.ms=7"
                    + " accept=loses-records|weakens-guarantee|unknown"),
            call ->
                call.apply(
                    ChangePlan.OPERATION,
                    new ChangeRequest(
                        "configure-topic",
                        call.topic(),
                        List.of(call.options.text("set")),
                        List.of(),
                        null,
                        List.of(call.options.text("accept"))))));
  }
}
