package io.millrace.tiering.backup;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.plan.Review;
import io.millrace.admin.recovery.Backup;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.admin.recovery.RecoveryOperations;
import io.millrace.admin.recovery.RecoveryOperations.BackupStatus;
import io.millrace.admin.recovery.RecoveryOperations.StorePlan;
import io.millrace.admin.text.Redaction;
import io.millrace.log.config.SystemTopics;
import io.millrace.runtime.Invariant;
import io.millrace.spi.management.BrokerFanOut;
import io.millrace.spi.management.ChangeHandler;
import io.millrace.spi.management.OperationContext;
import io.millrace.spi.management.OperationRegistry;
import io.millrace.tiering.host.TierLane;
import io.millrace.tiering.store.objects.BackupObjects;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The backup operations of a broker. The unfenced broker with the lowest id also writes the
/// periodic backups. Thread-safe.
public final class Backups {
  private static final Logger LOG = LoggerFactory.getLogger(Backups.class);

  private final Supplier<BackupHost> hostFactory;
  private final @Nullable BackupObjects store;
  private @Nullable BackupHost host;
  private volatile BackupStatus status = new BackupStatus(null, null);

  /// @param hostFactory called at the first use, since it starts a loop
  /// @param store null without a writable `tier.store`
  public Backups(Supplier<BackupHost> hostFactory, @Nullable BackupObjects store) {
    this.hostFactory = hostFactory;
    this.store = store;
  }

  public void register(OperationRegistry registry) {
    registry.read(RecoveryOperations.BACKUP, (_, _) -> createOnDemand());
    registry.change(RecoveryOperations.STORE, new StoreHandler());
    registry.change(RecoveryOperations.RESTORE, new RestoreHandler(this::host));
    registry.perBroker(
        RecoveryOperations.STATUS, _ -> completedFuture(status), (_, report) -> report);
  }

  /// Writes backups until the lane is closed.
  public void schedule(TierLane lane, long intervalMs) {
    if (store != null && intervalMs > 0) {
      lane.after(
          intervalMs,
          () -> {
            var _ = maybeStore().whenCompleteAsync((_, _) -> schedule(lane, intervalMs), lane);
          });
    }
  }

  /// An empty cluster is probably the target of a restore.
  private CompletableFuture<?> maybeStore() {
    BrokerFanOut brokers = host().brokers();
    if (!brokers.isSelf(brokers.firstBroker()) || !hasUserTopics(host().image().get())) {
      status = new BackupStatus(status.latest(), null);
      return completedFuture(null);
    }
    return store()
        .exceptionally(failure -> {
          String reason = String.valueOf(Errors.maybeUnwrapException(failure).getMessage());
          if (status.failure() == null) {
            LOG.warn("The periodic backup failed: {}", reason);
          }
          status = new BackupStatus(status.latest(), reason);
          return null;
        });
  }

  public static boolean hasUserTopics(MetadataImage image) {
    return image.topics().topicsByName().keySet().stream()
        .anyMatch(name -> !SystemTopics.contains(name));
  }

  /// The definitions are still worth saving while a cluster is partly down.
  private CompletableFuture<Backup> createOnDemand() {
    return new OffsetReader(host())
        .readAll()
        .handleAsync((offsets, _) -> create(offsets), host().loop());
  }

  private Backup create(@Nullable List<BackupItem.Offset> offsets) {
    BackupHost broker = host();
    return new ImageBackup(broker.image().get(), broker.secrets(), broker.world().entropy())
        .create(broker.clusterId(), broker.world().clock().wallMs(), offsets);
  }

  /// Fails without offsets: the backup would displace a complete one.
  private CompletableFuture<Void> store() {
    return new OffsetReader(host())
        .readAll()
        .thenApplyAsync(this::create, host().loop())
        .thenCompose(backup ->
            Invariant.present(store, "a store")
                .write(backup)
                .toFuture()
                .handle((_, failure) -> {
                  if (failure != null) {
                    throw Errors.KAFKA_STORAGE_ERROR.exception(
                        Redaction.withoutSecrets(String.valueOf(failure.getMessage())));
                  }
                  status =
                      new BackupStatus(
                          backup.id(),
                          backup
                              .missingCredentials()
                              .map(_ -> "it lacks " + Backup.NO_CREDENTIALS)
                              .orElse(null));
                  return null;
                }));
  }

  private synchronized BackupHost host() {
    if (host == null) {
      host = hostFactory.get();
    }
    return host;
  }

  public synchronized void close() {
    if (host != null) {
      host.brokers().close();
    }
  }

  private final class StoreHandler implements ChangeHandler<NoParameters, StorePlan> {
    @Override
    public CompletionStage<StorePlan> plan(OperationContext context, NoParameters request) {
      return completedFuture(
          new StorePlan(
              store == null
                  ? Review.refused(
                      "This cluster has no writable tier.store. Write the backup to a file with --file.")
                  : Review.SAFE));
    }

    @Override
    public CompletionStage<?> apply(OperationContext context, String id, StorePlan plan) {
      return store();
    }

    @Override
    public AuditEntry auditEntry(NoParameters request) {
      return new AuditEntry(ResourceType.CLUSTER, Resource.CLUSTER_NAME, "backup");
    }
  }
}
