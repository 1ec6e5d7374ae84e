package io.millrace.admin.health;

import io.millrace.admin.report.CapacityStatus;
import io.millrace.admin.text.ByteCount;
import io.millrace.runtime.budget.Budget;
import io.millrace.runtime.budget.BudgetUsage;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Warns of each budget of client state before it refuses anything, and names its largest owner.
final class BudgetHealth {
  /// Below the three quarters at which a single topic's producers are refused.
  private static final double WARNING_SHARE = 0.7;

  private static final String PRODUCER_REMEDY =
      "reuse producers instead of creating one per request, or raise producer.state.max.bytes and the heap. Existing producers continue, and idle ones expire after 15 minutes. To find the application, run: millrace client list --sort producers";

  private BudgetHealth() {}

  static List<Problem> problems(int broker, CapacityStatus status) {
    List<Problem> problems = new ArrayList<>();
    Problem producers = producerProblem(broker, status);
    for (BudgetUsage budget : status.budgets()) {
      if (budget.used() > budget.limit() * WARNING_SHARE
          && (producers == null || !budget.name().equals(BudgetUsage.PRODUCERS))) {
        problems.add(
            Problem.of(ProblemKind.BUDGET_FILLING, describe(broker, budget), remedy(budget)));
      }
    }
    if (producers != null) {
      problems.add(producers);
    }
    return problems;
  }

  private static String describe(int broker, BudgetUsage budget) {
    String text =
        "the %s budget of broker %s has %s of %s in use"
            .formatted(
                budget.name(),
                broker,
                amount(budget, budget.used()),
                amount(budget, budget.limit()));
    if (!budget.largest().isEmpty()) {
      BudgetUsage.Owner owner = budget.largest().getFirst();
      String kind = budget.name().equals(BudgetUsage.PRODUCERS) ? "topic " : "";
      text +=
          "; "
              + kind
              + owner.name()
              + " holds "
              + amount(budget, owner.used())
              + ", and is refused first";
    }
    return budget.refusals() == 0 ? text : text + " (refusals so far: " + budget.refusals() + ")";
  }

  private static String amount(BudgetUsage budget, long amount) {
    return budget.unit().equals(Budget.BYTES) ? ByteCount.text(amount) : Long.toString(amount);
  }

  private static String remedy(BudgetUsage budget) {
    return switch (budget.name()) {
      case BudgetUsage.PRODUCERS -> PRODUCER_REMEDY;
      case "groups" ->
          "make the application reuse its group ids and close its consumers, or raise the heap. Existing groups continue. To find unused ones for 'group delete', run: millrace group list";
      case "transactions" ->
          "make the application reuse its transactional ids, lower transactional.id.expiration.ms, or raise the heap. Existing ids continue. To see them, run: millrace txn list";
      default ->
          "make the application reuse and close its clients, or raise "
              + (budget.unit().equals(Budget.BYTES)
                  ? "the heap. To find its hosts, run: millrace client list --sort state"
                  : "the limit on open files and the heap. To find its hosts, run: millrace client list --sort connections");
    };
  }

  private static @Nullable Problem producerProblem(int broker, CapacityStatus status) {
    List<TopicPartition> refusing = status.refusingProducers();
    if (refusing == null
        ? status.producerStateBytes() < status.producerStateMaxBytes()
        : refusing.isEmpty()) {
      return null;
    }
    return Problem.of(
            ProblemKind.PRODUCER_STATE_FULL,
            "producer state takes %s of %s on broker %s, which refuses new producers"
                .formatted(
                    ByteCount.text(status.producerStateBytes()),
                    ByteCount.text(status.producerStateMaxBytes()),
                    broker),
            PRODUCER_REMEDY)
        .on(refusing == null ? List.of() : refusing);
  }
}
