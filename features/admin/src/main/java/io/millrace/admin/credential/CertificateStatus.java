package io.millrace.admin.credential;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.Operation.NoParameters;
import java.util.List;

/// One node's certificates, and their problems.
///
/// @param certificates those of its listeners, their CAs, and the connected clients that expire
///   first
/// @param revoked the number of certificates that the cluster has revoked
public record CertificateStatus(List<InUse> certificates, List<Finding> findings, int revoked) {
  public static final Operation<NoParameters, ClusterReport<CertificateStatus>> OPERATION =
      Operation.status(
          "certificates",
          "The certificates of each broker and dedicated controller, of their CAs, and of the clients that expire first.",
          NoParameters.class,
          new TypeReference<>() {});

  public enum Holder {
    NODE,
    CA,
    CLIENT
  }

  public record InUse(
      Holder holder, String subject, String serial, String issuer, long expiresMs) {}

  /// @param error whether connections to the node fail
  public record Finding(boolean error, String text, String remedy) {}
}
