package io.millrace.tiering.feature;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.plan.Review;
import io.millrace.admin.recovery.RecoveryOperations;
import io.millrace.admin.recovery.RecoveryOperations.TierRestoreRequest;
import io.millrace.metadata.QuorumNode;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.FeatureInstance;
import io.millrace.spi.MetadataRows;
import io.millrace.spi.management.BrokerFanOut;
import io.millrace.spi.management.OperationRegistry;
import io.millrace.tiering.backup.BackupHost;
import io.millrace.tiering.backup.BackupSecrets;
import io.millrace.tiering.backup.BackupSettings;
import io.millrace.tiering.backup.Backups;
import io.millrace.tiering.host.TierLane;
import io.millrace.tiering.restore.TierRestoreReview;
import io.millrace.tiering.store.objects.ObjectSegmentStore;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.server.config.ServerConfigs;
import org.jspecify.annotations.Nullable;

/// Connects backups and the review of restores to a broker.
final class RecoveryAssembly implements FeatureInstance {
  private final BrokerContext broker;
  private final @Nullable ObjectSegmentStore store;
  private final BackupSettings settings;
  private final TierLane timers;
  private final Backups backups;

  /// @param store null without `tier.store`
  RecoveryAssembly(BrokerContext broker, @Nullable ObjectSegmentStore store) {
    this.broker = broker;
    this.store = store;
    this.settings = BackupSettings.of(broker.properties(), broker.world().disk());
    this.timers = new TierLane(broker.dutyLoop());
    this.backups =
        new Backups(
            this::openHost,
            store == null || store.metadata().isReadOnly() ? null : store.backups());
  }

  private BackupHost openHost() {
    World world = broker.world();
    EventLoop loop = world.backgroundLoop("backup");
    QuorumNode quorum = broker.quorum();
    return new BackupHost(
        world,
        loop,
        quorum.clusterId(),
        quorum::image,
        broker.localApis(),
        broker.review(),
        new BrokerFanOut(
            broker.nodeId(), quorum::image, broker.brokers(), loop, BackupHost.TIMEOUT_MS),
        new MetadataRows(quorum.controllerChannel(), loop),
        new BackupSecrets(settings.cipher()),
        !broker
            .properties()
            .getOrDefault(ServerConfigs.AUTHORIZER_CLASS_NAME_CONFIG, "")
            .isBlank());
  }

  @Override
  public void registerOperations(OperationRegistry registry) {
    backups.register(registry);
    registry.slowRead(RecoveryOperations.REVIEW_TIER_RESTORE, (_, request) -> review(request));
  }

  private CompletableFuture<Review> review(TierRestoreRequest request) {
    return store == null
        ? completedFuture(TierRestoreReview.NO_STORE)
        : new TierRestoreReview(store, timers)
            .review(request)
            .thenApply(review ->
                Backups.hasUserTopics(broker.quorum().image())
                    ? review.and(TierRestoreReview.earlyProducers())
                    : review);
  }

  @Override
  public void start() {
    backups.schedule(timers, settings.intervalMs());
  }

  @Override
  public void stop() {
    timers.close();
    backups.close();
  }
}
