package io.millrace.cli.acl;

import io.millrace.admin.acl.AccessQuery;
import io.millrace.admin.acl.AclWords;
import io.millrace.admin.acl.Bundle;
import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.health.Observations;
import io.millrace.cli.client.AdminCommand;
import io.millrace.cli.client.Change;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.TerminalText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace acl allow` and `millrace acl deny`.
@Command
final class AclAdd extends AdminCommand {
  private final AclPermissionType permission;

  @Parameters(index = "0", paramLabel = "USER", description = "The principal; '*' for all users.")
  String user = "";

  @Parameters(
      index = "1",
      paramLabel = "OPERATION",
      description = {
        "Comma-separated: read, write, create, delete, alter, describe, all, ….",
        "allow also accepts producer or consumer, for all permissions that such a client"
            + " needs."
      })
  String operations = "";

  @Parameters(
      index = "2..*",
      arity = "1..*",
      paramLabel = "RESOURCE",
      description = "One or more of: topic NAME, group NAME, transactional-id NAME, cluster.")
  List<String> resources = List.of();

  @Option(
      names = "--host",
      paramLabel = "ADDRESS",
      description = "Only from this address or network, e.g. 10.0.0.0/8. Repeatable.")
  List<String> hosts = List.of(AclWords.ANYWHERE);

  @Mixin Naming naming = new Naming();
  @Mixin Change change = new Change();

  AclAdd(Console console, AclPermissionType permission) {
    super(console);
    this.permission = permission;
  }

  @Override
  protected void check() {
    change.acts();
    wanted();
  }

  @Override
  protected int run(Admin admin) {
    boolean acts = change.acts();
    Set<AclBinding> wanted = wanted();
    Collection<AclBinding> present = Acls.all(admin);
    List<AclBinding> missing = wanted.stream().filter(acl -> !present.contains(acl)).toList();
    if (acts && !missing.isEmpty()) {
      Acls.add(admin, missing);
    }
    AclText.print(console, json.wanted(), missing, acts ? "added" : "would be added");
    wanted.removeAll(new LinkedHashSet<>(missing));
    AclText.print(console, json.wanted(), wanted, "exists");
    if (permission == AclPermissionType.DENY) {
      warnOfSuperUser(admin, AclWords.principal(user));
    }
    return ExitCode.OK;
  }

  /// Kafka and earlier releases do not report their super users.
  private void warnOfSuperUser(Admin admin, String principal) {
    var query = new AccessQuery(principal, "describe", "cluster", Resource.CLUSTER_NAME, null);
    if (principal.equals("User:*")) {
      console.note("Deny rules have no effect on super users.");
    } else if (Observations.await(
            new ManagementClient(admin, client.timeoutSeconds() * 1_000)
                .read(AccessQuery.OPERATION, query))
        .known()
        .filter(AccessQuery.Decision::superUser)
        .isPresent()) {
      console.note(
          TerminalText.oneLine(principal)
              + " is a super user, so this rule has no effect. Withdraw its credential (millrace cert revoke, millrace user remove --disconnect), or remove it from super.users and restart the nodes.");
    }
  }

  Set<AclBinding> wanted() {
    String principal = AclWords.principal(user);
    List<String> from = hosts.stream().map(AclWords::host).toList();
    List<ResourcePattern> on = AclWords.resources(resources, naming::pattern);
    for (String word : operations.split(",", -1)) {
      Bundle bundle = Bundle.of(word);
      if (bundle != Bundle.NONE && permission == AclPermissionType.DENY) {
        throw CommandFailure.usage(
            "deny takes single operations, not " + word,
            "to stop a producer: deny USER write topic NAME; a consumer: deny USER read topic NAME");
      }
      bundle.requireWhole(on);
    }
    List<AclBinding> acls = new ArrayList<>();
    for (ResourcePattern resource : on) {
      for (AclOperation operation : AclWords.operations(operations, resource.resourceType())) {
        for (String host : from) {
          acls.add(
              new AclBinding(
                  resource, new AccessControlEntry(principal, host, operation, permission)));
        }
      }
    }
    return new LinkedHashSet<>(acls);
  }
}
