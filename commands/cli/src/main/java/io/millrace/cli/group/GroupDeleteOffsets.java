package io.millrace.cli.group;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.change.Change.DeleteOffsets;
import io.millrace.admin.group.GroupReader;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.plan.Review;
import io.millrace.cli.client.Change;
import io.millrace.cli.client.ReviewedCommand;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.client.GroupOffsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace group delete-offsets`.
@Command(name = "delete-offsets", description = "Delete a group's committed offsets for topics.")
public final class GroupDeleteOffsets extends ReviewedCommand {
  @Parameters(paramLabel = "GROUP", description = "The group.")
  String group = "";

  @Option(
      names = {"-t", "--topic"},
      required = true,
      paramLabel = "TOPIC",
      description = "A topic that the group no longer reads. Repeatable.")
  List<String> topics = List.of();

  @Mixin Change change = new Change();

  public GroupDeleteOffsets(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    Optional<GroupSnapshot> share =
        Failures.call("group " + group, () -> new GroupReader(admin).shareGroup(group));
    Set<TopicPartition> partitions =
        share
            .map(it -> it.committed().keySet())
            .orElseGet(() -> GroupOffsets.committed(admin, group).keySet())
            .stream()
            .filter(partition -> topics.contains(partition.topic()))
            .collect(Collectors.toSet());
    boolean acts = change.acts();
    Review review = review(admin, new DeleteOffsets(group, topics), acts);
    if (acts && !partitions.isEmpty()) {
      Failures.await(
          "group " + group,
          share.isPresent()
              ? admin
                  .deleteShareGroupOffsets(
                      group,
                      partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet()))
                  .all()
              : admin.deleteConsumerGroupOffsets(group, partitions).all());
    }
    if (json.wanted()) {
      console.json(
          Json.object(
              "group",
              group,
              "deleted",
              acts ? partitions.size() : 0,
              "review",
              ApiJson.toMap(review)));
    } else {
      console.line(partitions.size() + (acts ? " offsets deleted" : " offsets would be deleted"));
    }
    return ExitCode.OK;
  }
}
