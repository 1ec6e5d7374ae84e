package io.millrace.server.api.data;

import io.millrace.coordination.shard.TransactionVerifier;
import io.millrace.network.request.connection.Pause;
import io.millrace.network.request.connection.Progress;
import io.millrace.network.request.connection.RequestChannel;
import io.millrace.runtime.Mailbox;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/// Verifies that partitions take part in a transaction before its first batch is stored (KIP-890).
/// Further batches go straight to the log, which knows the transaction by then.
public final class ProduceVerification {

  private static final Progress AWAIT_COORDINATOR = new Progress.Wait(Pause.COORDINATOR);

  private final TransactionVerifier coordinators;
  private final BooleanSupplier verifies;
  private final Consumer<RequestChannel> onNoCoordinator;

  /// @param verifies `transaction.partition.verification.enable`: whether partitions that a client
  ///   says to have added are asked for
  /// @param onNoCoordinator creates the transaction log if it is missing. A producer that arrives
  ///   from a linked cluster writes without FindCoordinator, and would otherwise retry forever.
  public ProduceVerification(
      TransactionVerifier coordinators,
      BooleanSupplier verifies,
      Consumer<RequestChannel> onNoCoordinator) {
    this.onNoCoordinator = onNoCoordinator;
    this.coordinators = coordinators;
    this.verifies = verifies;
  }

  boolean isNeeded(ProduceTransaction transaction) {
    return transaction.hasNewPartitions()
        && (transaction.addsPartitions() || verifies.getAsBoolean());
  }

  /// Asks the coordinator, and resumes the connection's request when it has responded.
  Progress begin(RequestChannel connection, ProduceTransaction transaction) {
    Mailbox mailbox = connection.context().mailbox();
    transaction.verify(
        coordinators,
        errors ->
            mailbox.post(() -> {
              if (errors.containsValue(Errors.COORDINATOR_NOT_AVAILABLE)) {
                onNoCoordinator.accept(connection);
              }
              transaction.onVerified(errors);
              connection.resume(Pause.COORDINATOR);
            }));
    return AWAIT_COORDINATOR;
  }
}
