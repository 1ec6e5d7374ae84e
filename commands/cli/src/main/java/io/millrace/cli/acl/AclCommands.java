package io.millrace.cli.acl;

import static io.millrace.cli.command.CommandGroup.described;

import io.millrace.cli.command.CommandGroup;
import io.millrace.toolkit.Console;
import org.apache.kafka.common.acl.AclPermissionType;
import picocli.CommandLine;

/// The group `millrace acl`.
public final class AclCommands {
  private AclCommands() {}

  /// `millrace acl`.
  public static CommandLine commandLine(Console console) {
    return CommandGroup.of("acl", "List, add, remove and check ACLs.")
        .addSubcommand(new AclList(console))
        .addSubcommand(
            "allow",
            described(
                new AclAdd(console, AclPermissionType.ALLOW),
                "Allow operations, or everything that a producer or consumer needs."))
        .addSubcommand(
            "deny",
            described(
                new AclAdd(console, AclPermissionType.DENY),
                "Deny operations. A deny ACL overrides allow ACLs."))
        .addSubcommand(new AclRemove(console))
        .addSubcommand(new AclCheck(console));
  }
}
