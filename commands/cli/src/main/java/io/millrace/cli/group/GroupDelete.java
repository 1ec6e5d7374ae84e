package io.millrace.cli.group;

import io.millrace.admin.change.Change.DeleteGroup;
import io.millrace.admin.group.GroupDeletion;
import io.millrace.admin.group.GroupReader;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.plan.Review;
import io.millrace.cli.client.Change;
import io.millrace.cli.client.ReviewedCommand;
import io.millrace.cli.command.PlanOutput;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.client.Failures;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace group delete`.
@Command(name = "delete", description = "Delete groups without members, and their offsets.")
public final class GroupDelete extends ReviewedCommand {
  @Parameters(arity = "1..*", paramLabel = "GROUP", description = "The groups.")
  List<String> groups = List.of();

  @Mixin Change change = new Change();

  public GroupDelete(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    if (!change.acts()) {
      return each(groups, group -> preview(admin, group));
    }
    Map<String, Review> reviews = new HashMap<>();
    groups.forEach(group -> reviews.put(group, review(admin, new DeleteGroup(group), true)));
    var responses = admin.deleteConsumerGroups(groups).deletedGroups();
    return each(
        groups,
        group -> {
          Failures.await("group " + group, responses, group);
          PlanOutput.result(
              console,
              json.wanted(),
              "group",
              group,
              "deleted",
              reviews.getOrDefault(group, Review.SAFE),
              null);
        });
  }

  private void preview(Admin admin, String id) {
    GroupSnapshot group = Failures.call("group " + id, () -> new GroupReader(admin).read(id));
    Review review = review(admin, new DeleteGroup(id), false);
    PlanOutput.result(
        console,
        json.wanted(),
        "group",
        id,
        "would be deleted",
        review,
        new GroupDeletion(group).plan().reviewed(review));
  }
}
