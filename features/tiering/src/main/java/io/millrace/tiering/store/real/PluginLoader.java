package io.millrace.tiering.store.real;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ChildFirstClassLoader;
import org.apache.kafka.server.log.remote.storage.ClassLoaderAwareRemoteStorageManager;
import org.apache.kafka.server.log.remote.storage.RemoteLogManagerConfig;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;

/// Finds, makes and configures a `RemoteStorageManager` as Kafka does.
final class PluginLoader {
  private static final String NAME = RemoteLogManagerConfig.REMOTE_STORAGE_MANAGER_CLASS_NAME_PROP;
  private static final String PATH = RemoteLogManagerConfig.REMOTE_STORAGE_MANAGER_CLASS_PATH_PROP;

  private final ClassLoader loader;
  private final Class<? extends RemoteStorageManager> type;
  private final Map<String, Object> settings;

  /// Runs none of the plugin's code.
  ///
  /// @throws ConfigException if the class is missing or no plugin
  PluginLoader(Map<String, String> nodeSettings) {
    String name = nodeSettings.getOrDefault(NAME, "").strip();
    String path = nodeSettings.getOrDefault(PATH, "").strip();
    ClassLoader own = PluginLoader.class.getClassLoader();
    loader = path.isEmpty() ? own : new ChildFirstClassLoader(path, own);
    try {
      type = loader.loadClass(name).asSubclass(RemoteStorageManager.class);
    } catch (ClassNotFoundException | ClassCastException | LinkageError e) {
      throw new ConfigException(
          NAME,
          name,
          "no RemoteStorageManager can be loaded ("
              + e
              + "). Set "
              + PATH
              + " to the plugin's jars, such as /opt/plugin/*");
    }
    String prefix =
        nodeSettings.getOrDefault(
            RemoteLogManagerConfig.REMOTE_STORAGE_MANAGER_CONFIG_PREFIX_PROP,
            RemoteLogManagerConfig.DEFAULT_REMOTE_STORAGE_MANAGER_CONFIG_PREFIX);
    settings = new HashMap<>(Utils.entriesWithPrefix(nodeSettings, prefix.strip()));
    int nodeId = Integer.parseInt(Objects.requireNonNull(nodeSettings.get("node.id")).strip());
    settings.put("broker.id", nodeId);
    settings.put("node.id", nodeId);
  }

  /// On a thread of the store.
  RemoteStorageManager start() throws ReflectiveOperationException {
    Thread.currentThread().setContextClassLoader(loader);
    RemoteStorageManager plugin = type.getConstructor().newInstance();
    try {
      plugin.configure(settings);
    } catch (RuntimeException e) {
      Utils.closeQuietly(plugin, type.getName());
      throw e;
    }
    // A Monitorable plugin counts on being given a registry.
    return new ClassLoaderAwareRemoteStorageManager(
        Plugin.wrapInstance(plugin, new Metrics(), NAME).get(), loader);
  }
}
