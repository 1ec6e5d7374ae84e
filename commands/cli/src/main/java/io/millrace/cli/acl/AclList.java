package io.millrace.cli.acl;

import io.millrace.admin.acl.AclWords;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.cli.client.AdminCommand;
import io.millrace.cli.client.OwnRights;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace acl list`.
@Command(
    name = "list",
    description = {
      "List ACLs, in the syntax of allow and deny.",
      "Filters also match prefixed and wildcard ACLs."
    })
final class AclList extends AdminCommand {
  @Option(
      names = {"-t", "--topic"},
      paramLabel = "NAME",
      description = "Only ACLs that apply to this topic. Repeatable.")
  List<String> topics = List.of();

  @Option(
      names = {"-g", "--group"},
      paramLabel = "NAME",
      description = "Only ACLs that apply to this group. Repeatable.")
  List<String> groups = List.of();

  @Option(
      names = {"-u", "--user"},
      paramLabel = "NAME",
      description = "Only ACLs that apply to this user. Repeatable.")
  List<String> users = List.of();

  AclList(Console console) {
    super(console);
  }

  @Override
  protected void check() {
    resources();
    users.forEach(AclWords::principal);
  }

  @Override
  protected int run(Admin admin) {
    List<ResourcePatternFilter> resources = resources();
    Set<String> principals = new TreeSet<>();
    users.forEach(user -> principals.add(AclWords.principal(user)));
    principals.add(AclWords.EVERYBODY);
    List<AclBinding> found =
        visible(admin).stream()
            .filter(acl -> users.isEmpty() || principals.contains(acl.entry().principal()))
            .filter(acl ->
                resources.isEmpty()
                    || resources.stream().anyMatch(each -> each.matches(acl.pattern())))
            .toList();
    AclText.print(console, json.wanted(), found, "");
    if (found.isEmpty() && !json.wanted()) {
      console.note("There is no such ACL.");
    }
    return ExitCode.OK;
  }

  private Collection<AclBinding> visible(Admin admin) {
    try {
      return Acls.all(admin);
    } catch (CommandFailure refusal) {
      return OwnRights.after(refusal, management(admin), console).acls().stream()
          .map(BackupItem.Acl::binding)
          .toList();
    }
  }

  private List<ResourcePatternFilter> resources() {
    List<ResourcePatternFilter> resources = new ArrayList<>();
    topics.forEach(name -> resources.add(concerning(ResourceType.TOPIC, name)));
    groups.forEach(name -> resources.add(concerning(ResourceType.GROUP, name)));
    return resources;
  }

  /// A pattern in place of a name means the ACLs for this very pattern.
  private static ResourcePatternFilter concerning(ResourceType type, String name) {
    ResourcePattern pattern = new Naming().pattern(type, name);
    return pattern.patternType() == PatternType.PREFIXED
        ? pattern.toFilter()
        : new ResourcePatternFilter(type, name, PatternType.MATCH);
  }
}
