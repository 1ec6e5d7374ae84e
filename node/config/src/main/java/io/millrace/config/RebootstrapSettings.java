package io.millrace.config;

import io.millrace.network.request.RebootstrapRule;
import io.millrace.network.request.Request.ListenerRole;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The broker settings, static or dynamic, that define the [RebootstrapRule].
public final class RebootstrapSettings {
  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.server.config.RebootstrapSettings");
  private static final String LISTENERS = "rebootstrap.listeners";
  private static final String PRINCIPALS = "rebootstrap.principals";

  public static final List<String> KEYS = List.of(LISTENERS, PRINCIPALS);

  private RebootstrapSettings() {}

  static void define(ConfigDef into) {
    into.define(
        LISTENERS,
        ConfigDef.Type.STRING,
        "",
        ConfigDef.Importance.LOW,
        "Comma-separated listeners whose clients are sent back to their bootstrap" + " servers.");
    into.define(
        PRINCIPALS,
        ConfigDef.Type.STRING,
        "",
        ConfigDef.Importance.LOW,
        "Principals whose clients are sent back to their bootstrap servers, as"
            + " `User:NAME;User:NAME`.");
  }

  /// Passes the rule to `target` now and after each change.
  public static void follow(ConfigView configs, Consumer<RebootstrapRule> target) {
    configs.addListener((_, now) -> publish(now, target));
    publish(configs.current(), target);
  }

  private static void publish(EffectiveConfig config, Consumer<RebootstrapRule> target) {
    RebootstrapRule rule = parse(config.values().originals());
    if (!rule.isEmpty()) {
      LOG.warn(
          "Clients are disconnected and told to rebootstrap: {}={}, {}={}",
          LISTENERS,
          rule.listeners(),
          PRINCIPALS,
          rule.principals());
    }
    target.accept(rule);
  }

  /// Reports entries that no client could match.
  static void check(Map<String, ?> properties, Listeners listeners, Problems problems) {
    RebootstrapRule rule = parse(properties);
    List<String> known =
        listeners.withRole(ListenerRole.BROKER).stream().map(it -> it.name().value()).toList();
    problems.require(
        known.isEmpty() || known.containsAll(rule.listeners()),
        LISTENERS,
        properties.get(LISTENERS),
        "names an unknown listener",
        "Choose from " + known);
    problems.require(
        rule.principals().stream()
            .allMatch(it -> it.matches("\\w+:.+") && !it.matches(".*(:\\*|,\\s*User:.*)")),
        PRINCIPALS,
        properties.get(PRINCIPALS),
        "is not a list of principals",
        "Write User:NAME;User:NAME, without wildcards");
  }

  private static RebootstrapRule parse(Map<String, ?> properties) {
    // As in super.users, semicolons separate principals, because distinguished names have commas.
    return new RebootstrapRule(
        split(Objects.toString(properties.get(LISTENERS), "").toUpperCase(Locale.ROOT), ","),
        split(Objects.toString(properties.get(PRINCIPALS), ""), ";"));
  }

  private static Set<String> split(String list, String separator) {
    return Stream.of(list.split(separator))
        .map(String::strip)
        .filter(it -> !it.isEmpty())
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
