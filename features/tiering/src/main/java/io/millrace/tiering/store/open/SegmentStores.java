package io.millrace.tiering.store.open;

import io.millrace.runtime.Disk;
import io.millrace.runtime.ObjectStore;
import io.millrace.runtime.World;
import io.millrace.tiering.store.SegmentStore;
import io.millrace.tiering.store.StoreAddress;
import io.millrace.tiering.store.StoreSettings;
import io.millrace.tiering.store.objects.KeyRing;
import io.millrace.tiering.store.objects.ObjectSegmentStore;
import io.millrace.tiering.store.real.Authorities;
import io.millrace.tiering.store.real.FolderStore;
import io.millrace.tiering.store.real.PluginStore;
import io.millrace.tiering.store.real.S3Store;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;

/// Opens stores, without waiting for the network.
public final class SegmentStores {
  private SegmentStores() {}

  /// The store of a node that has tiered storage switched on.
  ///
  /// @param scratchDirectory belongs to the store, best on the volume of the logs
  /// @throws ConfigException with the remedy, if the keys or the plugin cannot be loaded
  public static SegmentStore open(
      Map<String, String> nodeSettings, World world, Path scratchDirectory) {
    StoreSettings settings = new StoreSettings(nodeSettings);
    return settings.text(StoreSettings.STORE).isPresent() || world.objectStore().isPresent()
        ? ofObjects(settings, world)
        : new PluginStore(nodeSettings, world, scratchDirectory);
  }

  /// Loads the keys and certificates, or the plugin's class, as [#open] would, and starts nothing.
  public static void check(Map<String, String> nodeSettings, Disk disk) {
    StoreSettings settings = new StoreSettings(nodeSettings);
    if (settings.text(StoreSettings.STORE).isPresent()) {
      settings
          .text(StoreSettings.KEY_FILE)
          .ifPresent(file -> keys(StoreSettings.KEY_FILE, file, disk));
      settings.text(StoreSettings.S3_CA_FILE).ifPresent(Authorities::in);
      if (StoreAddress.parse(settings.getString(StoreSettings.STORE))
          instanceof StoreAddress.Bucket bucket) {
        new S3Store(bucket, settings).close();
      }
    } else {
      PluginStore.check(nodeSettings);
    }
  }

  /// The store that `tier.store` names, unless the world brings its own.
  public static ObjectSegmentStore ofObjects(StoreSettings settings, World world) {
    KeyRing keys =
        settings
            .text(StoreSettings.KEY_FILE)
            .map(file -> keys(StoreSettings.KEY_FILE, file, world.disk()))
            .orElse(KeyRing.EMPTY);
    return new ObjectSegmentStore(
        world.objectStore().orElseGet(() -> named(settings, world)), keys, settings, world);
  }

  private static ObjectStore named(StoreSettings settings, World world) {
    return switch (StoreAddress.parse(settings.getString(StoreSettings.STORE))) {
      case StoreAddress.Folder folder -> new FolderStore(folder.path(), world.disk());
      case StoreAddress.Bucket bucket -> new S3Store(bucket, settings);
    };
  }

  /// @param setting the property that names the file
  public static KeyRing keys(String setting, String file, Disk disk) {
    try {
      if (!disk.exists(Path.of(file))) {
        throw new IOException("there is no such file");
      }
      return KeyRing.parse(new String(disk.read(Path.of(file)), StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new ConfigException(
          setting,
          file,
          e.getMessage()
              + ". Name a readable file with one key a line, as `openssl rand -base64 32` prints it");
    }
  }
}
