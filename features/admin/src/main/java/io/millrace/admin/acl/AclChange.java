package io.millrace.admin.acl;

import io.millrace.admin.plan.Plan;
import io.millrace.admin.text.ShellCommand;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/// Adds or removes one ACL.
public record AclChange(AclBinding acl, boolean add) {
  /// @param existing all ACLs of the cluster
  public Plan plan(Collection<AclBinding> existing) {
    AccessControlEntry entry = acl.entry();
    String rule = AclWords.word(entry.permissionType()) + " " + AclWords.word(entry.operation());
    String what =
        entry.principal() + " on " + String.join(" ", resource()) + (isPrefixed() ? "*" : "");
    boolean grants = add == (entry.permissionType() == AclPermissionType.ALLOW);
    String effect =
        (grants ? "Can grant access" : "Can revoke access") + ", also for open connections.";
    String blocked =
        existing.contains(acl) != add
            ? null
            : add ? "This ACL already exists" : "This ACL does not exist";
    return new Plan(
        add ? "Add ACL" : "Delete ACL",
        List.of(new Plan.Row(what, add ? null : rule, add ? rule : null, effect, null)),
        command(),
        null,
        blocked);
  }

  public Plan.Done done() {
    return new Plan.Done(
        add ? "Added the ACL" : "Deleted the ACL", new AclChange(acl, !add).command());
  }

  private boolean isPrefixed() {
    return acl.pattern().patternType() == PatternType.PREFIXED;
  }

  private List<String> resource() {
    ResourceType type = acl.pattern().resourceType();
    return type == ResourceType.CLUSTER
        ? List.of("cluster")
        : List.of(AclWords.word(type), acl.pattern().name());
  }

  private String command() {
    AccessControlEntry entry = acl.entry();
    String permission = AclWords.word(entry.permissionType());
    var command =
        new ShellCommand(
            "acl " + (add ? permission : "remove"),
            entry.principal(),
            AclWords.word(entry.operation()));
    List<String> resource = resource();
    if (add) {
      command.arguments(
          isPrefixed() ? List.of(resource.getFirst(), resource.getLast() + "*") : resource);
      if (!isPrefixed() && resource.getLast().endsWith("*")) {
        command.flag("--literal");
      }
      if (!entry.host().equals(AclWords.ANYWHERE)) {
        command.option("--host", entry.host());
      }
    } else {
      if (isPrefixed()) {
        command.flag("--prefix");
      }
      command
          .arguments(resource)
          .option("--host", entry.host())
          .option("--exact", permission)
          .flag("--execute");
    }
    return command.toString();
  }
}
