package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.credential.CredentialOperations;
import io.millrace.admin.recovery.BackupItem.Revocation;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.metadata.identity.CertificateId;
import io.millrace.metadata.link.LinkUpdate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.image.MetadataImage;

/// Copies the source's revoked certificates, including those that it has copied itself. Copied ACLs
/// would otherwise admit a key that the source refuses. It removes none.
record RevocationSync(LinkHost host, Link link) {

  CompletableFuture<?> run() {
    boolean usesTls =
        host.broker().listeners().stream().anyMatch(it -> it.protocol().name.endsWith("SSL"));
    if (!usesTls || !link.remoteSupportsLinks()) {
      return completedFuture(null);
    }
    return host.remote(link)
        .call(CredentialOperations.REVOKED, new NoParameters())
        // A release before 0.8 has no revocations.
        .exceptionallyCompose(failure ->
            Requests.isUnknownOperation(failure)
                ? completedFuture(List.of())
                : failedFuture(failure))
        .thenCompose(this::add);
  }

  private CompletableFuture<?> add(List<Revocation> source) {
    MetadataImage image = host.image();
    return host.update(
        link,
        LinkUpdate.each(
            source.stream()
                .filter(it -> isNew(image, it.id()))
                .map(it -> CertificateId.COPIED.put(it.id(), it.subject()))
                .toList()));
  }

  private static boolean isNew(MetadataImage image, CertificateId id) {
    return !CertificateId.COPIED.contains(image, id) && !CertificateId.REVOKED.contains(image, id);
  }
}
