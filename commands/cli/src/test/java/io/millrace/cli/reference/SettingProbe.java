package io.millrace.cli.reference;

import io.millrace.cli.environment.KafkaEnvironment;
import io.millrace.config.ConfigView;
import io.millrace.config.NodeConfig;
import io.millrace.config.SettingCatalog;
import io.millrace.metadata.config.AddedTopicSettings;
import io.millrace.metadata.controller.ControllerHost;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.controller.ConfigurationValidator;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.storage.internals.log.LogConfig;

/// Finds out which values of its settings a build accepts. A release's recording runs this source
/// file on that release's class path, so it uses no other test class.
///
/// The output has lines `PLACE KEY VALUE...`, separated by spaces.
public final class SettingProbe {
  private static final List<String> NUMBERS =
      List.of("-2", "-1", "0", "1", "20", "1500", "10000", "524288", "2147483647");
  private static final String EMPTY = "(empty)";

  /// A stored value counts as accepted if it applies, and another setting can then be changed.
  enum Place {
    FILE,
    ENVIRONMENT,
    ALL_BROKERS,
    ONE_BROKER,
    TOPIC
  }

  private final NodeConfig node;
  private final ConfigurationValidator controller;

  SettingProbe() throws Exception {
    this(NodeConfig.parse(Map.of()));
  }

  SettingProbe(NodeConfig node) throws Exception {
    this.node = node;
    var rules =
        Class.forName("io.millrace.metadata.controller.ConfigurationRules")
            .getDeclaredConstructors()[0];
    rules.setAccessible(true);
    Function<Object, Optional<String>> noRefusals = _ -> Optional.empty();
    controller =
        (ConfigurationValidator)
            rules.newInstance(node.values(), ControllerHost.configSchema(), noRefusals);
  }

  /// @param arguments the file to write
  public static void main(String[] arguments) throws Exception {
    var probe = new SettingProbe();
    List<String> lines = new ArrayList<>();
    for (Place place : Place.values()) {
      for (ConfigKey key : keys(place).values()) {
        List<String> accepted =
            candidates(place, key)
                .filter(it -> probe.refusal(place, key.name, it) == null)
                .toList();
        if (!accepted.isEmpty()) {
          lines.add(place + " " + key.name + " " + String.join(" ", accepted));
        }
      }
    }
    Files.write(Path.of(arguments[0]), lines);
  }

  private static Map<String, ConfigKey> keys(Place place) {
    boolean ofTopic = place == Place.TOPIC;
    var keys =
        new TreeMap<>(
            ofTopic ? LogConfig.configKeys() : AbstractKafkaConfig.CONFIG_DEF.configKeys());
    keys.putAll(ofTopic ? AddedTopicSettings.TOPIC_KEYS : SettingCatalog.KEYS);
    return keys;
  }

  private static Stream<String> candidates(Place place, ConfigKey key) {
    Stream<String> usual =
        Stream.ofNullable(key.hasDefault() ? key.defaultValue : null)
            .map(value -> ConfigDef.convertToString(value, key.type))
            .filter(text -> text.matches("\\S+") && !text.startsWith("/"));
    Stream<String> others =
        switch (key.type) {
          case BOOLEAN -> Stream.of("true", "false");
          case SHORT, INT, DOUBLE -> NUMBERS.stream();
          case LONG -> Stream.concat(NUMBERS.stream(), Stream.of("" + Long.MAX_VALUE));
          case STRING, LIST, CLASS, PASSWORD -> Stream.of(EMPTY, "text");
        };
    // A variable becomes a property, which is then checked like those of a file.
    return Stream.concat(usual, others).distinct().limit(place == Place.ENVIRONMENT ? 3 : 20);
  }

  /// Null if the value is accepted.
  String refusal(Place place, String key, String candidate) {
    String value = candidate.equals(EMPTY) ? "" : candidate;
    try {
      switch (place) {
        case FILE -> NodeConfig.parse(Map.of(key, value));
        case ENVIRONMENT -> readVariable(key, value);
        case ALL_BROKERS -> changeBroker("", key, value);
        case ONE_BROKER -> changeBroker("1", key, value);
        case TOPIC -> changeTopic(key, value);
      }
      return null;
    } catch (Exception e) {
      return e.toString();
    }
  }

  private static void readVariable(String key, String value) throws Exception {
    String variable = "KAFKA_" + key.toUpperCase(Locale.ROOT).replace('.', '_');
    Map<String, String> properties =
        KafkaEnvironment.read(Map.of(variable, value), Map.of(), Path.of("/nonexistent"))
            .properties();
    if (!value.equals(properties.get(key))) {
      throw new IllegalArgumentException(variable + " gives " + properties.get(key));
    }
    NodeConfig.parse(properties);
  }

  private void changeBroker(String broker, String key, String value) {
    var resource = new ConfigResource(ConfigResource.Type.BROKER, broker);
    ConfigView view = storing(resource, key, value);
    if (!view.unapplied().isEmpty()) {
      throw new IllegalArgumentException("it is not applied");
    }
    Map<String, String> proposed = new HashMap<>(view.usableSettings(resource));
    proposed.put("log.cleaner.backoff.ms", "12345");
    view.validate(proposed, !broker.isEmpty());
    controller.validate(resource, proposed, Map.of(key, value));
  }

  private void changeTopic(String key, String value) {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
    // The controller tolerates any stored value, so the value must also be valid as a new one.
    controller.validate(resource, Map.of(key, value), Map.of());
    storing(resource, key, value).logConfig(resource.name());
    Map<String, String> proposed = new HashMap<>(Map.of(key, value));
    proposed.put("file.delete.delay.ms", "12345");
    controller.validate(resource, proposed, Map.of(key, value));
  }

  private ConfigView storing(ConfigResource resource, String key, String value) {
    MetadataDelta delta = new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
    delta.replay(
        new ConfigRecord()
            .setResourceType(resource.type().id())
            .setResourceName(resource.name())
            .setName(key)
            .setValue(value));
    var view = new ConfigView(node);
    view.onImage(delta, delta.apply(new MetadataProvenance(1, 1, 1, true)), null);
    return view;
  }
}
