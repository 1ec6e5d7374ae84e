package io.millrace.simulation.scene;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.config.InvalidConfiguration;
import io.millrace.config.NodeConfig;
import io.millrace.config.RangeChecks;
import io.millrace.config.SettingCatalog;
import io.millrace.metadata.config.AddedTopicSettings;
import io.millrace.metadata.config.QueueSettings;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.scene.SettingTrial.Layout;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.storage.internals.log.LogConfig;

/// Every duration and size works at both ends of the range that is accepted without a warning. The
/// settings come from their definitions; `-Dsimulation.setting=REGEX` selects among them.
public final class SettingLimitScenes {
  private static final String SELECTED = System.getProperty("simulation.setting", ".*");
  private static final String OF_REPLICATION =
      "(replica|replication|controller|broker|leader|unclean|balancer|request|connections)\\..*";
  private static final int IDLE_SECONDS = 10;

  /// At their highest value, these ask for the refusal or delay of the trial's requests.
  private static final String HINDERS_WHEN_HIGH =
      ".*\\.append.linger.ms|broker.heartbeat.interval.ms|log.dir.min.free.bytes"
          + "|log.local.retention.ms|log.remote.copy.lag.ms";

  /// The same at their lowest value.
  private static final String HINDERS_WHEN_LOW =
      "max.message.bytes|message.max.bytes|socket.request.max.bytes|transaction.max.timeout.ms"
          + "|broker.session.timeout.ms|(log.)?message.timestamp.before.max.ms";

  private final Map<Layout, Long> usualEvents = new EnumMap<>(Layout.class);
  private final List<String> failures = new ArrayList<>();

  private SettingLimitScenes() {}

  /// Only these can overflow as nanoseconds, so the check runs them, and a slice the others.
  public static void longDurationsOfNodesMeanNever() {
    checkHighest(nodeSettings().stream().filter(SettingRange::isLongDuration).toList());
  }

  public static void otherNodeSettingsWorkAtTheirHighestValue() {
    checkHighest(nodeSettings().stream().filter(range -> !range.isLongDuration()).toList());
  }

  private static void checkHighest(List<SettingRange> ranges) {
    var scene = new SettingLimitScenes();
    for (SettingRange range : ranges) {
      long value = range.highest(isAcceptedByNode(range));
      scene.check(range, value, () -> scene.highest(range.name(), setting(range, value), Map.of()));
    }
    assertThat(scene.failures).isEmpty();
  }

  public static void nodeSettingsWorkAtTheirLowestValue() {
    var scene = new SettingLimitScenes();
    for (SettingRange range : nodeSettings()) {
      long value = range.lowest(isAcceptedByNode(range));
      scene.check(range, value, () -> lowest(range.name(), setting(range, value), Map.of()));
    }
    assertThat(scene.failures).isEmpty();
  }

  public static void topicSettingsWorkAtBothEnds() {
    var scene = new SettingLimitScenes();
    var probe = new SettingTrial(Layout.SINGLE, Map.of()).start();
    probe.site.createTopic("probe", 1, Map.of("remote.storage.enable", "true"));
    for (SettingRange range : select(LogConfig.configKeys(), AddedTopicSettings.TOPIC_KEYS)) {
      LongPredicate isAccepted = isAccepted(probe, ConfigResource.Type.TOPIC, "probe", range);
      long high = range.highest(isAccepted);
      long low = range.lowest(isAccepted);
      scene.check(range, high, () -> scene.highest(range.name(), Map.of(), setting(range, high)));
      scene.check(range, low, () -> lowest(range.name(), Map.of(), setting(range, low)));
    }
    assertThat(scene.failures).isEmpty();
  }

  public static void groupSettingsWorkAtBothEnds() {
    var scene = new SettingLimitScenes();
    var probe = new SettingTrial(Layout.SINGLE, Map.of()).start();
    for (SettingRange range :
        select(GroupConfig.CONFIG_DEF.configKeys(), QueueSettings.DEFINITIONS.configKeys())) {
      LongPredicate isAccepted = isAccepted(probe, ConfigResource.Type.GROUP, "probe", range);
      for (long value : List.of(range.lowest(isAccepted), range.highest(isAccepted))) {
        scene.check(
            range,
            value,
            () -> {
              var trial = new SettingTrial(Layout.SINGLE, Map.of()).start();
              for (String group : List.of("readers", "workers")) {
                trial
                    .admin
                    .set(ConfigResource.Type.GROUP, group, range.name(), "" + value)
                    .maybeThrow();
              }
              trial.write(Map.of());
              scene.expectCalm(Layout.SINGLE, trial);
              trial.expectNothingLost();
            });
      }
    }
    assertThat(scene.failures).isEmpty();
  }

  /// A "never" must cause no more work, rolls or deletions than the default.
  private void highest(String name, Map<String, String> ofNodes, Map<String, String> ofTopics) {
    boolean delaysRemoval = name.endsWith(".delete.delay.ms");
    Map<String, String> all = new TreeMap<>(ofNodes);
    if (delaysRemoval) {
      all.put("trash.retention.ms", "0");
    }
    var trial = new SettingTrial(layout(name), all).start();
    if (name.matches(HINDERS_WHEN_HIGH)) {
      expectCalm(layout(name), trial);
      return;
    }
    trial.write(ofTopics);
    expectCalm(layout(name), trial);
    trial.expectNothingLost();
    assertThat(trial.files(".*/orders-0/\\d+\\.log")).as("segments").isOne();
    if (delaysRemoval) {
      assertThat(trial.files(".*/payments-0\\..*-delete/.*"))
          .as("files that await removal")
          .isPositive();
    }
    trial.restart();
  }

  private static void lowest(
      String name, Map<String, String> ofNodes, Map<String, String> ofTopics) {
    var trial = new SettingTrial(layout(name), ofNodes).start();
    if (name.matches(HINDERS_WHEN_LOW)) {
      trial.idle(2);
      return;
    }
    trial.write(ofTopics);
    trial.idle(2);
    trial.expectNothingLost();
  }

  private void expectCalm(Layout layout, SettingTrial trial) {
    assertThat(trial.idle(IDLE_SECONDS)).as("idle events").isLessThan(2 * usualEvents.get(layout));
  }

  private void check(SettingRange range, long value, Runnable trial) {
    // Worlds share static state, so that one must end before the next begins.
    usualEvents.computeIfAbsent(
        layout(range.name()),
        layout -> {
          var usual = new SettingTrial(layout, Map.of()).start();
          usual.write(Map.of());
          return usual.idle(IDLE_SECONDS);
        });
    if (catchThrowable(trial::run) instanceof Throwable failure) {
      failures.add(range.name() + "=" + value + ": " + failure + ", " + failure.getCause());
    }
  }

  private static Layout layout(String name) {
    return name.startsWith("link.")
        ? Layout.LINKED
        : name.matches(OF_REPLICATION) ? Layout.REPLICATED : Layout.SINGLE;
  }

  private static List<SettingRange> nodeSettings() {
    return select(AbstractKafkaConfig.CONFIG_DEF.configKeys(), SettingCatalog.KEYS);
  }

  private static List<SettingRange> select(
      Map<String, ConfigKey> kafka, Map<String, ConfigKey> own) {
    Map<String, ConfigKey> all = new TreeMap<>(kafka);
    all.putAll(own);
    all.keySet().removeIf(name -> !name.matches(SELECTED));
    // Kafka defines these for its own tests.
    all.keySet().removeIf(name -> name.startsWith("internal."));
    return SettingRange.of(all.values());
  }

  private static Map<String, String> setting(SettingRange range, long value) {
    return Map.of(range.name(), Long.toString(value));
  }

  private static LongPredicate isAcceptedByNode(SettingRange range) {
    Map<String, String> usual = new SettingTrial(Layout.SINGLE, Map.of()).firstNode().properties();
    return value -> {
      Map<String, String> all = new TreeMap<>(usual);
      all.putAll(setting(range, value));
      try {
        return NodeConfig.parse(all).warnings().stream()
            .noneMatch(warning -> warning.startsWith(RangeChecks.WARNING));
      } catch (InvalidConfiguration _) {
        return false;
      }
    };
  }

  private static LongPredicate isAccepted(
      SettingTrial probe, ConfigResource.Type type, String resource, SettingRange range) {
    return value -> {
      var request = AdminRequests.set(new ConfigResource(type, resource), setting(range, value));
      return Requests.error(probe.site.send(request.setValidateOnly(true))) == Errors.NONE;
    };
  }
}
