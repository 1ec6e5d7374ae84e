package io.millrace.cli.client;

import io.millrace.admin.change.Change;
import io.millrace.admin.change.ReviewClient;
import io.millrace.admin.plan.Review;
import io.millrace.cli.command.AcceptOption;
import io.millrace.cli.command.PlanOutput;
import io.millrace.config.builtin.Features;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/// A command that shows the risks of its changes before it applies them.
public abstract class ReviewedCommand extends AdminCommand {
  @Mixin protected AcceptOption accept = new AcceptOption();

  private @Nullable ReviewClient reviews;

  protected ReviewedCommand(Console console) {
    super(console);
  }

  /// Prints the risks, unless the output is JSON. Refusals are left to the plan or the broker.
  ///
  /// @param applies false in a dry run
  /// @throws CommandFailure if the change is to be applied, and lacks consent
  protected final Review review(Admin admin, Change change, boolean applies) {
    if (reviews == null) {
      reviews = new ReviewClient(admin, Features.reviewRules());
    }
    Review review = reviews.review(change);
    if (!reviews.hasTimedOut()) {
      Deadline.current().renew();
    }
    Review risks = Review.of(review.risks());
    if (applies) {
      accept.require(risks);
    }
    if (!json.wanted()) {
      PlanOutput.print(console, risks);
    }
    return review;
  }
}
