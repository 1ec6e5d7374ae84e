package io.millrace.cli.topic;

import io.millrace.admin.change.Change.DeleteTopic;
import io.millrace.admin.plan.Plan;
import io.millrace.admin.plan.Review;
import io.millrace.admin.topic.TopicDeletion;
import io.millrace.cli.client.Change;
import io.millrace.cli.client.ReviewedCommand;
import io.millrace.cli.command.PlanOutput;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.client.Failures;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace topic delete`.
@Command(name = "delete", description = "Delete topics and their data.")
public final class TopicDelete extends ReviewedCommand {
  @Parameters(arity = "1..*", paramLabel = "NAME", description = "The topics.")
  List<String> names = List.of();

  @Option(names = "--if-exists", description = "Skip topics that do not exist.")
  boolean ifExists;

  @Mixin Change change = new Change();

  public TopicDelete(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    boolean acts = change.acts();
    Map<String, Review> reviews = new HashMap<>();
    names.forEach(name -> reviews.put(name, review(admin, new DeleteTopic(name), acts)));
    Map<String, ? extends KafkaFuture<?>> answers =
        acts
            ? admin.deleteTopics(names).topicNameValues()
            : admin.describeTopics(names).topicNameValues();
    return each(
        names, name -> report(admin, answers, name, reviews.getOrDefault(name, Review.SAFE), acts));
  }

  private void report(
      Admin admin,
      Map<String, ? extends KafkaFuture<?>> answers,
      String name,
      Review review,
      boolean acts) {
    KafkaFuture<?> answer = Objects.requireNonNull(answers.get(name));
    boolean absent =
        ifExists
            && Failures.failedWith(
                UnknownTopicOrPartitionException.class, Map.of(name, answer), name);
    if (!absent) {
      Failures.await("topic " + name, answer);
    }
    String result =
        absent
            ? "does not exist"
            : acts
                ? "deleted"
                : review.refusals().isEmpty() ? "would be deleted" : "cannot be deleted";
    Plan plan =
        absent || acts
            ? null
            : Failures.call("topic " + name, () -> TopicDeletion.read(admin, name))
                .plan()
                .reviewed(review);
    PlanOutput.result(console, json.wanted(), "topic", name, result, review, plan);
  }
}
