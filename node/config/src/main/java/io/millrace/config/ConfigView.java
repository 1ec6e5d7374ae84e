package io.millrace.config;

import io.millrace.config.builtin.Features;
import io.millrace.log.config.LogConfig;
import io.millrace.metadata.image.ImageListener;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Follows what the cluster's metadata says of this broker's configuration and publishes the whole
/// of it after each change.
///
/// [#current] may be asked from any thread; changes are applied, and listeners called, on the
/// `metadata` loop. What cannot be applied (written by another version, or past our checks) is left
/// out and logged; a node never stops for it.
public final class ConfigView implements ImageListener {

  private static final Logger LOG = LoggerFactory.getLogger("io.millrace.server.config.ConfigView");

  /// Told of a change.
  @FunctionalInterface
  public interface Listener {
    /// On the `metadata` loop; must not wait.
    void onConfig(EffectiveConfig before, EffectiveConfig now);
  }

  /// Judges a change that is about to be stored.
  @FunctionalInterface
  public interface Check {
    /// May block.
    ///
    /// @throws ConfigException where `proposed` could not be in force
    void check(EffectiveConfig proposed);
  }

  private final NodeConfig node;
  private final List<Check> checks = new CopyOnWriteArrayList<>();
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private volatile EffectiveConfig current;
  private volatile MetadataImage image = MetadataImage.EMPTY;
  private volatile List<String> unapplied = List.of();

  public ConfigView(NodeConfig node) {
    this.node = node;
    this.current = EffectiveConfig.of(node);
  }

  public NodeConfig node() {
    return node;
  }

  public EffectiveConfig current() {
    return current;
  }

  public void addListener(Listener listener) {
    listeners.add(listener);
  }

  public void addCheck(Check check) {
    checks.add(check);
  }

  /// The effective settings of a topic's logs as of the latest image.
  public LogConfig logConfig(String topic) {
    return current.logConfig(topic, stored(new ConfigResource(ConfigResource.Type.TOPIC, topic)));
  }

  /// What is set for a resource as of the latest image, as stored.
  public Properties stored(ConfigResource resource) {
    return image.configs().configProperties(resource);
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
    image = newImage;
    if (delta.configsDelta() == null) {
      return;
    }
    ConfigResource cluster = DynamicSettings.cluster();
    ConfigResource broker = DynamicSettings.broker(node.nodeId());
    var changes = delta.configsDelta().changes();
    if (changes.containsKey(cluster) || changes.containsKey(broker)) {
      apply(
          DynamicSettings.usable(newImage.configs().configProperties(cluster), false),
          DynamicSettings.usable(newImage.configs().configProperties(broker), true));
      unapplied =
          Stream.concat(
                  unapplied(cluster, current.clusterProperties()),
                  unapplied(broker, current.brokerProperties()))
              .distinct()
              .toList();
    }
  }

  private void apply(Map<String, String> cluster, Map<String, String> broker) {
    EffectiveConfig before = current;
    EffectiveConfig now;
    try {
      now = before.with(cluster, broker);
    } catch (ConfigException e) {
      LOG.error(
          "The dynamic broker settings conflict with each other; the previous ones still apply", e);
      return;
    }
    current = now;
    List<String> known = RangeChecks.warnings(before.values(), node.roles());
    RangeChecks.warnings(now.values(), node.roles()).stream()
        .filter(warning -> !known.contains(warning))
        .forEach(LOG::warn);
    LOG.debug(
        "Broker settings from the cluster: {} for all brokers, {} for this one",
        cluster.keySet(),
        broker.keySet());
    listeners.forEach(listener -> listener.onConfig(before, now));
  }

  /// Checks a change of broker settings before it is stored. May block.
  ///
  /// Only the change is judged. An earlier release may have accepted a value that would be refused
  /// today, and that value must not block the changes of other settings.
  ///
  /// @param proposed all settings of the resource after the change
  /// @param forThisBroker whether the resource is this broker, and not the cluster's default
  /// @throws ConfigException naming what is wrong
  public void validate(Map<String, String> proposed, boolean forThisBroker) {
    EffectiveConfig base = current;
    Map<String, String> changed = new LinkedHashMap<>(proposed);
    changed
        .entrySet()
        .removeAll((forThisBroker ? base.brokerProperties() : base.clusterProperties()).entrySet());
    DynamicSettings.validate(changed, forThisBroker);
    Map<String, String> resolved = DynamicSettings.resolved(proposed);
    EffectiveConfig result =
        forThisBroker
            ? base.with(base.clusterProperties(), resolved)
            : base.with(resolved, base.brokerProperties());
    List<ConfigProblem> added = problems(result, forThisBroker);
    added.removeAll(problems(base, forThisBroker));
    if (!added.isEmpty()) {
      throw new ConfigException(added.getFirst().describe());
    }
    try {
      result.sockets().requirePlaces();
    } catch (NumberFormatException e) {
      throw new ConfigException("A connection limit is not a number: " + e.getMessage());
    }
    Features.ALL.forEach(feature -> feature.validateChange(result.values()));
    checks.forEach(check -> check.check(result));
  }

  private List<ConfigProblem> problems(EffectiveConfig config, boolean forThisBroker) {
    Problems problems = new Problems();
    CrossChecks.run(config.values(), node.roles(), problems, new ArrayList<>());
    RebootstrapSettings.check(
        forThisBroker ? config.brokerProperties() : config.clusterProperties(),
        node.listeners(),
        problems);
    List<ConfigProblem> all = new ArrayList<>(problems.list());
    all.addAll(RangeChecks.problems(config.values(), node.roles()));
    return all;
  }

  /// Refuses new values that would have no effect. Those that an earlier release has stored may
  /// stay.
  ///
  /// @throws ConfigException naming the settings
  public void requireEffective(ConfigResource resource, Map<String, String> proposed) {
    Properties stored = stored(resource);
    List<String> fixed =
        proposed.keySet().stream()
            .filter(key ->
                DynamicSettings.isReadAtStart(key)
                    && !Objects.equals(proposed.get(key), stored.get(key)))
            .sorted()
            .toList();
    if (!fixed.isEmpty()) {
      throw new ConfigException(
          "These settings cannot change at run time: "
              + fixed
              + ". Set them in each node's properties file, and restart the nodes.");
    }
  }

  /// The keys of this broker's stored settings that it could not apply.
  public List<String> unapplied() {
    return unapplied;
  }

  private Stream<String> unapplied(ConfigResource resource, Map<String, String> applied) {
    return asMap(stored(resource)).entrySet().stream()
        .filter(it -> !it.getValue().equals(applied.get(it.getKey())))
        .map(Map.Entry::getKey);
  }

  /// What is stored for a broker resource and may be in force.
  public Map<String, String> usableSettings(ConfigResource resource) {
    return DynamicSettings.usable(stored(resource), !resource.name().isEmpty());
  }

  /// All properties of a stored resource as an ordered map.
  static Map<String, String> asMap(Properties properties) {
    Map<String, String> map = new TreeMap<>();
    properties.forEach((key, value) -> map.put(key.toString(), value.toString()));
    return new LinkedHashMap<>(map);
  }
}
