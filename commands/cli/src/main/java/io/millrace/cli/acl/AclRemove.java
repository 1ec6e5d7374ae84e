package io.millrace.cli.acl;

import io.millrace.admin.acl.AclWords;
import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace acl remove`.
@Command(
    name = "remove",
    description = {
      "Remove allow and deny ACLs. Lists them; --execute removes them.",
      "Takes the arguments of allow and deny. Omitted arguments match everything."
    })
final class AclRemove extends AdminCommand {
  private static final String ALL = "all";

  @Parameters(
      index = "0",
      paramLabel = "USER",
      description = "The principal; '*' for the wildcard principal.")
  String user = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "OPERATION",
      description = "As for allow; all for every operation (default).")
  String operations = ALL;

  @Parameters(
      index = "2..*",
      arity = "0..*",
      paramLabel = "RESOURCE",
      description = "As for allow (default: every resource).")
  List<String> resources = List.of();

  @Option(
      names = "--host",
      paramLabel = "ADDRESS",
      description = "Only ACLs for this address or network, * for those without one.")
  List<String> hosts = List.of();

  @Option(
      names = "--exact",
      paramLabel = "allow|deny",
      description =
          "Only ACLs with this permission. User, host and names are compared as written, and the operation all matches only ACLs for ALL.")
  @Nullable AclPermissionType exact;

  @Mixin Naming naming = new Naming();

  @Option(names = "--execute", description = "Remove them; otherwise they are only shown.")
  boolean execute;

  AclRemove(Console console) {
    super(console);
  }

  @Override
  protected void check() {
    if (exact == AclPermissionType.ANY || exact == AclPermissionType.UNKNOWN) {
      throw CommandFailure.usage("--exact takes allow or deny", "");
    }
    selection();
    AclWords.meant(operations, ResourceType.TOPIC);
  }

  @Override
  protected int run(Admin admin) {
    List<AclBinding> found = Acls.all(admin).stream().filter(selection()).toList();
    if (execute && !found.isEmpty()) {
      Acls.remove(admin, found);
    }
    AclText.print(console, json.wanted(), found, execute ? "removed" : "would be removed");
    if (!json.wanted()) {
      if (found.isEmpty()) {
        console.note("There is no such ACL: millrace acl list shows all.");
      } else if (!execute) {
        console.note("Nothing was changed. Add --execute to apply it.");
      }
    }
    return ExitCode.OK;
  }

  /// What the words mean.
  Predicate<AclBinding> selection() {
    boolean verbatim = exact != null;
    String principal = verbatim && user.contains(":") ? user : AclWords.principal(user);
    List<String> from = verbatim ? hosts : hosts.stream().map(AclWords::host).toList();
    List<ResourcePattern> on =
        AclWords.resources(resources, verbatim ? naming::verbatim : naming::pattern);
    boolean every = !verbatim && operations.equalsIgnoreCase(ALL);
    return acl ->
        acl.entry().principal().equals(principal)
            && (exact == null || exact == acl.entry().permissionType())
            && (from.isEmpty() || from.contains(acl.entry().host()))
            && (on.isEmpty() || on.contains(acl.pattern()))
            && (every
                || AclWords.meant(operations, acl.pattern().resourceType())
                    .contains(acl.entry().operation()));
  }
}
