package io.millrace.management.credential;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.credential.CertificateStatus;
import io.millrace.metadata.identity.CertificateId;
import io.millrace.network.request.connection.RequestPath;
import io.millrace.peer.Peers;
import io.millrace.runtime.EventLoop;
import io.millrace.security.certificate.Revocations;
import io.millrace.spi.management.OperationRegistry;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.image.MetadataImage;

/// The part of the credential operations that each broker and dedicated controller runs itself.
///
/// @param status reports this node's certificates
/// @param brokers this node's connections to brokers
public record LocalCredentials(
    int nodeId,
    Supplier<CompletionStage<CertificateStatus>> status,
    Supplier<Revocations> revocations,
    Supplier<MetadataImage> image,
    Peers brokers,
    RequestPath path,
    EventLoop loop) {

  static final Operation<CertificateId, ClusterReport<Boolean>> CONFIRM =
      Operation.internal(
          "certificates/revoke/local", CertificateId.class, new TypeReference<>() {});

  static final Operation<ScramNames, ClusterReport<Boolean>> DISCONNECT =
      Operation.internal("users/disconnect/local", ScramNames.class, new TypeReference<>() {});

  static final Operation<ScramNames, ClusterReport<Boolean>> USES =
      Operation.internal("users/used/local", ScramNames.class, new TypeReference<>() {});

  private static final int POLL_MS = 50;
  private static final int POLLS = (NodeFanOut.TIMEOUT_MS - 500) / POLL_MS;

  /// SCRAM users and delegation token ids.
  record ScramNames(List<String> names) {}

  public void register(OperationRegistry registry) {
    serve(registry, CertificateStatus.OPERATION.local(), _ -> status.get());
    serve(registry, CONFIRM, this::confirm);
    serve(registry, USES, this::uses);
    serve(registry, DISCONNECT, this::disconnect);
  }

  private <Q, T> void serve(
      OperationRegistry registry,
      Operation<Q, ClusterReport<T>> operation,
      Function<Q, CompletionStage<T>> local) {
    registry.read(
        operation,
        (_, request) -> local.apply(request).thenApply(it -> ClusterReport.of(nodeId, it)));
  }

  /// Completes when this node refuses the certificate.
  CompletionStage<Boolean> confirm(CertificateId id) {
    // No revocation can arrive for a malformed id.
    var _ = CertificateId.parse(id.serial(), id.issuer());
    return await(() -> revocations.get().contains(id), "it has not received the revocation", POLLS);
  }

  /// Whether this node authenticates to brokers as one of these users.
  CompletionStage<Boolean> uses(ScramNames users) {
    return CompletableFuture.completedFuture(users.names.stream().anyMatch(brokers::usesScramUser));
  }

  /// Waits until the credentials are gone here, because the clients reconnect at once.
  CompletionStage<Boolean> disconnect(ScramNames removed) {
    return await(
            () -> removed.names.stream().noneMatch(it -> exists(image.get(), it)),
            "it still has the credentials",
            POLLS)
        .thenApply(done -> {
          path.disconnect(new HashSet<>(removed.names));
          return done;
        });
  }

  static boolean exists(MetadataImage now, String name) {
    return now.delegationTokens().tokens().containsKey(name)
        || now.scram().mechanisms().values().stream().anyMatch(users -> users.containsKey(name));
  }

  /// Completes one interval after the condition holds, so that the image's listeners have run.
  private CompletableFuture<Boolean> await(BooleanSupplier condition, String otherwise, int polls) {
    if (polls == 0) {
      return CompletableFuture.failedFuture(new BrokerNotAvailableException(otherwise));
    }
    var held = new CompletableFuture<Boolean>();
    boolean holds = condition.getAsBoolean();
    loop.schedule(POLL_MS * 1_000_000L, () -> held.complete(holds));
    return holds ? held : held.thenCompose(_ -> await(condition, otherwise, polls - 1));
  }
}
