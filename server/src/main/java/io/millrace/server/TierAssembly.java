package io.millrace.server;

import io.millrace.log.directory.LogDirectories;
import io.millrace.log.format.LogFiles;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.metadata.QuorumNode;
import io.millrace.metadata.controller.ControllerReply;
import io.millrace.metadata.peer.Peers;
import io.millrace.replication.Partitions;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.server.api.InternalTopics;
import io.millrace.server.config.ConfigView;
import io.millrace.server.config.EffectiveConfig;
import io.millrace.server.config.ModuleSettings;
import io.millrace.server.config.NodeConfig;
import io.millrace.tiering.Tiering;
import io.millrace.tiering.catalog.Catalog;
import io.millrace.tiering.catalog.CatalogTopic;
import io.millrace.tiering.host.Scratch;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.host.TieringSettings;
import io.millrace.tiering.store.SegmentStore;
import io.millrace.tiering.store.StoreSettings;
import io.millrace.tiering.store.open.SegmentStores;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Puts a broker's tiered storage together. A broker without a store loads none of it.
final class TierAssembly {

  private static final Logger LOG = LoggerFactory.getLogger(TierAssembly.class);

  private final ConfigView configs;
  private final QuorumNode quorum;
  private final EventLoop dutyLoop;
  private final AtomicBoolean creating = new AtomicBoolean();
  private volatile TieringSettings settings;

  /// Why the controller last refused the catalog's topic. On the duty loop.
  private @Nullable String refusal;

  TierAssembly(ConfigView configs, QuorumNode quorum, EventLoop dutyLoop) {
    this.configs = configs;
    this.quorum = quorum;
    this.dutyLoop = dutyLoop;
    this.settings = settingsOf(configs.node(), configs.current());
  }

  Tiering open(World world, Peers brokers, Partitions partitions) {
    NodeConfig node = configs.node();
    // A wrong value stops the start, not the first tiered topic.
    CatalogTopic.of(node.values());
    Supplier<Path> folder = () -> scratchFolder(partitions.directories());
    Scratch scratch = new Scratch(world.disk(), folder);
    scratch.clear();
    SegmentStore store =
        SegmentStores.open(node.properties(), world, folder.get().resolve("store"));
    store.limit(settings.uploadRate(), settings.downloadRate());
    configs.addListener((_, now) -> {
      settings = settingsOf(node, now);
      store.limit(settings.uploadRate(), settings.downloadRate());
    });
    Tiering tiering =
        new Tiering(
            TierHost.of(node.nodeId(), world, store, scratch, () -> settings),
            brokers,
            partitions::table,
            this::createCatalog);
    partitions.tierTo(tiering::remoteLog);
    return tiering;
  }

  private static TieringSettings settingsOf(NodeConfig node, EffectiveConfig config) {
    long cacheBytes = new StoreSettings(node.properties()).getLong(StoreSettings.CACHE_BYTES);
    return TieringSettings.of(
        config.values(), cacheBytes, ModuleSettings.compactor(config.values()));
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

  private void createCatalog() {
    if (creating.compareAndSet(false, true)) {
      CreateTopicsRequestData request = new CreateTopicsRequestData();
      request
          .topics()
          .add(InternalTopics.creatable(Catalog.TOPIC, configs.current(), quorum.image()));
      quorum
          .controllerChannel()
          .send(request, ApiKeys.CREATE_TOPICS.latestVersion(), dutyLoop, this::onReply);
    }
  }

  private void onReply(ControllerReply reply) {
    creating.set(false);
    if (reply instanceof ControllerReply.Answered(CreateTopicsResponseData response)) {
      for (CreateTopicsResponseData.CreatableTopicResult result : response.topics()) {
        Errors error = Errors.forCode(result.errorCode());
        if (error != Errors.NONE
            && error != Errors.TOPIC_ALREADY_EXISTS
            && !error.name().equals(refusal)) {
          refusal = error.name();
          LOG.warn(
              "Tiered storage waits for the topic {}: {} {}",
              Catalog.TOPIC,
              error,
              result.errorMessage());
        }
      }
    }
  }
}
