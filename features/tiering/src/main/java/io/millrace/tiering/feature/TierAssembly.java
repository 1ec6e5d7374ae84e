package io.millrace.tiering.feature;

import io.millrace.directories.LogDirectories;
import io.millrace.log.format.LogFiles;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.replication.Partitions;
import io.millrace.runtime.World;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.InternalTopicCreator;
import io.millrace.tiering.Tiering;
import io.millrace.tiering.catalog.CatalogTopic;
import io.millrace.tiering.host.Scratch;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.host.TierPolicy;
import io.millrace.tiering.host.TieringSettings;
import io.millrace.tiering.lead.LeaderCheck;
import io.millrace.tiering.store.SegmentStore;
import io.millrace.tiering.store.StoreSettings;
import io.millrace.tiering.store.open.SegmentStores;
import io.millrace.trash.Trash;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/// Puts a broker's tiered storage together. A broker without a store loads none of it.
final class TierAssembly {

  private final BrokerContext broker;
  private volatile TieringSettings settings;

  TierAssembly(BrokerContext broker) {
    this.broker = broker;
    this.settings = settingsOf(broker.settings().get());
  }

  Tiering open() {
    World world = broker.world();
    Partitions partitions = broker.partitions();
    // A wrong value stops the start, not the first tiered topic.
    CatalogTopic.of(broker.settings().get().values());
    Supplier<Path> folder = () -> scratchFolder(partitions.directories());
    Scratch scratch = new Scratch(world.disk(), folder);
    scratch.clear();
    SegmentStore store =
        SegmentStores.open(broker.properties(), world, folder.get().resolve("store"));
    store.limit(settings.uploadRate(), settings.downloadRate());
    broker
        .onSettingsChange()
        .accept(now -> {
          settings = settingsOf(now);
          store.limit(settings.uploadRate(), settings.downloadRate());
        });
    Trash trash = Trash.of(partitions.directories());
    Tiering tiering =
        new Tiering(
            TierHost.of(broker.nodeId(), world, store, scratch, () -> settings),
            broker.brokers(),
            new LeaderCheck(broker.quorum().controllerChannel(), broker.quorum()::brokerEpoch),
            partitions::table,
            new InternalTopicCreator(new RemoteLogMetadataTopic(), broker)::request,
            trash);
    partitions.addPolicySource(new TierPolicy(tiering::remoteLog));
    trash.tierTo(tiering);
    return tiering;
  }

  private TieringSettings settingsOf(BrokerContext.Settings config) {
    long cacheBytes = new StoreSettings(broker.properties()).getLong(StoreSettings.CACHE_BYTES);
    return TieringSettings.of(
        broker.quorum().clusterId(),
        config.topicDefaults(),
        config.values(),
        cacheBytes,
        config.compactor());
  }

  private static Path scratchFolder(LogDirectories directories) {
    List<LogDirectory> all = directories.directories();
    return all.stream()
        .filter(LogDirectory::isOnline)
        .findFirst()
        .orElse(all.getFirst())
        .path()
        .resolve(LogFiles.REMOTE_CACHE);
  }
}
