package io.millrace.cli.acl;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.client.Failures;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FinalizedVersionRange;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.server.common.MetadataVersion;

/// The cluster's ACLs.
public final class Acls {
  private Acls() {}

  static Collection<AclBinding> all(Admin admin) {
    return await(admin.describeAcls(AclBindingFilter.ANY).values());
  }

  static void add(Admin admin, Collection<AclBinding> acls) {
    if (acls.stream().anyMatch(acl -> acl.entry().host().contains("/"))) {
      requireNetworks(admin);
    }
    await(admin.createAcls(acls).all());
  }

  /// Brokers before 4.4 take a network for an address that no client has: a refusal would be none.
  public static void requireNetworks(Admin admin) {
    FinalizedVersionRange version =
        Failures.await("features", admin.describeFeatures().featureMetadata())
            .finalizedFeatures()
            .get(MetadataVersion.FEATURE_NAME);
    if (version == null || version.maxVersionLevel() < MetadataVersion.IBP_4_4_IV1.featureLevel()) {
      throw CommandFailure.failed(
          "the cluster's metadata version supports only single addresses in ACLs, not networks",
          "pass each address with --host, or upgrade the version: millrace feature upgrade"
              + " --release-version 4.4");
    }
  }

  static void remove(Admin admin, Collection<AclBinding> acls) {
    List<AclBindingFilter> filters = acls.stream().map(AclBinding::toFilter).toList();
    await(admin.deleteAcls(filters).all());
  }

  private static <T> T await(KafkaFuture<T> answer) {
    try {
      return Failures.await("ACLs", answer);
    } catch (CommandFailure failure) {
      if (failure.getCause() instanceof SecurityDisabledException) {
        throw new CommandFailure(
            ExitCode.FAILED,
            "the cluster has no authorizer: every client that connects may do everything",
            "set on every node"
                + " authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"
                + " and super.users, the nodes' own names included; then restart them",
            failure);
      }
      throw failure;
    }
  }
}
