package io.millrace.admin.group;

import io.millrace.admin.plan.Plan;
import io.millrace.admin.text.ShellCommand;
import java.util.List;

/// Deletes a group and its committed offsets.
public record GroupDeletion(GroupSnapshot group) {
  public Plan plan() {
    String id = group.id();
    return new Plan(
        "Delete group " + id,
        List.of(
            new Plan.Row(
                id,
                group.state().toString(),
                "deleted",
                "Consumers that return start at auto.offset.reset.",
                "Deletes all committed offsets")),
        new ShellCommand("group delete", id).toString(),
        id,
        group.blocked());
  }
}
