package io.millrace.metadata.config;

import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.utils.Utils;

/// Loads the classes that settings name. Every failure is a [ConfigException] that names the
/// setting, the class and the cause.
public final class Plugins {

  /// The remedy for a missing class.
  public static final String INSTALL =
      "Check the name, and put its jar and dependencies into the plugins directory or on CLASSPATH";

  private Plugins() {}

  /// Loads a class without running any of its code.
  ///
  /// @param value a class or its name
  public static <T> Class<? extends T> load(String key, Object value, Class<T> type) {
    String name = value instanceof Class<?> given ? given.getName() : value.toString().strip();
    try {
      return (value instanceof Class<?> loaded
              ? loaded
              : Class.forName(name, false, Utils.getContextOrKafkaClassLoader()))
          .asSubclass(type);
    } catch (ClassNotFoundException _) {
      throw new ConfigException(key, name, "it is not on the class path");
    } catch (ClassCastException _) {
      throw new ConfigException(key, name, "it does not implement " + type.getName());
    } catch (LinkageError e) {
      throw new ConfigException(key, name, reason(e));
    }
  }

  /// Creates an instance, and passes `settings` to it if it is [Configurable].
  public static <T> T create(String key, Object value, Class<T> type, Map<String, ?> settings) {
    return create(
        key,
        value,
        type,
        plugin -> {
          if (plugin instanceof Configurable configurable) {
            configurable.configure(settings);
          }
        });
  }

  /// Creates an instance, and calls `configure` with it.
  public static <T> T create(String key, Object value, Class<T> type, Consumer<T> configure) {
    Class<? extends T> loaded = load(key, value, type);
    try {
      T plugin = Utils.newInstance(loaded);
      configure.accept(plugin);
      return plugin;
    } catch (RuntimeException | LinkageError e) {
      throw new ConfigException(key, loaded.getName(), reason(e));
    }
  }

  /// Creates the plug-in that `key` names, if any, with all of the node's properties.
  public static <T> Optional<T> create(AbstractConfig config, String key, Class<T> type) {
    return Optional.ofNullable(config.getClass(key))
        .map(named -> create(key, named, type, config.originals()));
  }

  /// Closes an instance if it is closeable, and logs a failure.
  public static void close(Object plugin) {
    if (plugin instanceof AutoCloseable closeable) {
      Utils.closeQuietly(closeable, plugin.getClass().getName());
    }
  }

  /// Describes a failure to load or configure a class.
  public static String reason(Throwable failure) {
    Throwable root = failure;
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      root = cause;
    }
    if (root instanceof ClassNotFoundException) {
      return "it needs " + root.getMessage() + ", which is not on the class path";
    }
    return "it failed to initialize: "
        + failure
        + (failure.getCause() == null ? "" : ", caused by " + root);
  }
}
