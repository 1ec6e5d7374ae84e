package io.millrace.cli.init;

import io.millrace.security.SuperUsers;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.input.NodeProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;

/// What a name of `cert create` means in a directory, which may be a cluster's.
///
/// @param commonName differs from the name for the nodes and the administrator of a shared CA
/// @param superUser whether the certificate has all rights in the cluster
/// @param renewal whether it is the administrator's, or a node's for one of the cluster's hosts
public record CertificateName(String commonName, boolean superUser, boolean renewal) {

  public static CertificateName of(Path directory, String name, List<String> hosts) {
    var folder = new ClusterFolder(directory);
    try {
      return folder.hasPlan() && folder.storedPlan() instanceof Plan plan
          ? of(folder, plan, name, hosts)
          : new CertificateName(name, false, false);
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.FAILED, "cannot read " + directory + ": " + e, "", e);
    }
  }

  private static CertificateName of(
      ClusterFolder folder, Plan plan, String name, List<String> hosts) {
    boolean node = name.equals(NodeFiles.NODE);
    boolean admin = name.equals(NodeFiles.ADMIN);
    String common = node || admin ? name + plan.names().suffix() : name;
    boolean superUser =
        plan.nodes().stream()
            .map(it ->
                Files.exists(folder.settings(it))
                    ? NodeProperties.read(folder.settings(it))
                    : new NodeFiles(plan, it).settings())
            .anyMatch(settings ->
                !Collections.disjoint(
                    SuperUsers.in(settings), NodeFiles.principals(settings, common)));
    boolean forHost = plan.nodes().stream().anyMatch(it -> hosts.contains(it.host()));
    return new CertificateName(common, superUser, admin || (node && forHost));
  }

  /// Whether a CA's file has this name.
  public static boolean isReserved(String name) {
    return List.of("ca.pem", "ca-key.pem", FolderCas.APPLICATION_FILE).contains(name + ".pem");
  }
}
