package io.millrace.management;

import io.millrace.admin.report.SettingWarning;
import io.millrace.admin.text.Hosts;
import io.millrace.admin.text.Secrets;
import io.millrace.admin.text.ShellWords;
import io.millrace.config.AuditSettings;
import io.millrace.config.ConfigView;
import io.millrace.config.ConsoleSettings;
import io.millrace.config.EffectiveConfig;
import io.millrace.config.Listener;
import io.millrace.config.MetricsSecurity;
import io.millrace.config.NodeConfig;
import io.millrace.metadata.config.DeadLetterSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;

/// Finds the settings of a node that expose data or credentials. A node that listens only on
/// loopback addresses has none.
public final class Exposures {
  private static final String AUTHORIZER = "authorizer.class.name";
  private static final String JWKS = "sasl.oauthbearer.jwks.endpoint.url";
  private static final String TIER_KEY_FILE = "tier.encryption.key.file";
  private static final String TIER_ENCRYPTION_REQUIRED = "tier.encryption.required";
  private static final int MAX_GROUPS = 10;
  private static final String ADD_ACLS =
      "set " + AUTHORIZER + " and add ACLs: see docs/secure/acls.md";
  private static final Set<String> EDITABLE_CLAIMS =
      Set.of("name", "nickname", "given_name", "family_name", "preferred_username", "email");

  private final EffectiveConfig config;
  private final Map<String, Object> properties;
  private final List<SettingWarning> found = new ArrayList<>();

  private Exposures(EffectiveConfig config) {
    this.config = config;
    this.properties = config.values().originals();
  }

  public static List<SettingWarning> of(ConfigView configs, MetadataImage image) {
    NodeConfig node = configs.node();
    var check = new Exposures(configs.current());
    List<Listener> reachable =
        node.listeners().all().stream().filter(it -> !Hosts.isLoopback(it.host())).toList();
    reachable.forEach(check::listener);
    var console = node.console().listener();
    if (node.metrics().filter(it -> !Hosts.isLoopback(it.host())).isPresent()) {
      check.metrics(node.metrics().equals(console));
    }
    if (!reachable.isEmpty() || console.filter(it -> !Hosts.isLoopback(it.host())).isPresent()) {
      if (console.isPresent()) {
        check.console();
      }
      if (node.roles().broker()) {
        check.auditTopic(image.acls().acls().values());
        check.deadLetters(image);
      }
      check.storedSecrets();
      check.tierEncryption();
    }
    return check.found.stream().distinct().toList();
  }

  private void listener(Listener listener) {
    Map<String, Object> settings = config.values().ofListener(listener.name());
    String name = "listener " + listener.name().value();
    SecurityProtocol protocol = listener.protocol();
    if (protocol == SecurityProtocol.PLAINTEXT || protocol == SecurityProtocol.SSL) {
      if (protocol == SecurityProtocol.PLAINTEXT
          || !ConsoleSettings.text(settings, "ssl.client.auth").equalsIgnoreCase("required")) {
        add(
            name + " accepts other hosts without authentication",
            "use SASL_SSL, or SSL with ssl.client.auth=required: see docs/secure/cluster.md#secure-a-running-cluster");
      }
      return;
    }
    if (settings.get("sasl.enabled.mechanisms") instanceof List<?> mechanisms) {
      mechanisms.forEach(it -> mechanism(name, protocol, it.toString(), settings));
    }
  }

  private void mechanism(
      String listener, SecurityProtocol protocol, String mechanism, Map<String, Object> settings) {
    boolean bearer = mechanism.equals("OAUTHBEARER");
    if (protocol == SecurityProtocol.SASL_PLAINTEXT && (bearer || mechanism.equals("PLAIN"))) {
      add(
          listener + " receives " + mechanism + " credentials without TLS",
          "use SASL_SSL, then change the credentials: see docs/secure/cluster.md#secure-a-running-cluster");
    }
    String keys = ofMechanism(settings, mechanism, JWKS).toLowerCase(Locale.ROOT);
    if (bearer && keys.startsWith("http:") && !Hosts.isLoopbackUrl(keys)) {
      add(
          listener + " fetches token signing keys without TLS",
          "use an https: or file: URL in " + JWKS);
    }
  }

  private static String ofMechanism(Map<String, Object> settings, String mechanism, String key) {
    String own = ConsoleSettings.text(settings, mechanism.toLowerCase(Locale.ROOT) + "." + key);
    return own.isEmpty() ? ConsoleSettings.text(settings, key) : own;
  }

  private void metrics(boolean usesConsoleTls) {
    if (!isSet(MetricsSecurity.USER_INFO) && !isSet(MetricsSecurity.TOKEN)) {
      add(
          "metrics show topic, group and user names to other hosts without authentication",
          "set " + MetricsSecurity.TOKEN + " or " + MetricsSecurity.USER_INFO);
    } else if (!usesConsoleTls && !isSet(MetricsSecurity.TLS_LISTENER)) {
      add(
          "the metrics listener receives credentials without TLS",
          "set " + MetricsSecurity.TLS_LISTENER);
    }
  }

  private void console() {
    if (isSet(ConsoleSettings.MASKS) && !isSet(AUTHORIZER)) {
      add("every Kafka client can read the fields that the console masks", ADD_ACLS);
    }
    if (!isSet(ConsoleSettings.OPENID_ISSUER)) {
      return;
    }
    if (!isSet(AUTHORIZER)) {
      add("every user of the OpenID provider has full access to the console", ADD_ACLS);
    }
    boolean editable =
        isSet(ConsoleSettings.OPENID_CLAIM)
            ? EDITABLE_CLAIMS.contains(text(ConsoleSettings.OPENID_CLAIM))
            : properties.keySet().stream()
                .filter(key -> key.endsWith("sasl.oauthbearer.sub.claim.name"))
                .anyMatch(key -> EDITABLE_CLAIMS.contains(text(key)));
    if (editable) {
      add(
          "the console identifies users by a claim that many OpenID providers let them edit",
          "set " + ConsoleSettings.OPENID_CLAIM + "=sub, and grant the ACLs to those principals");
    }
  }

  private void auditTopic(Collection<StandardAcl> acls) {
    if (!isSet(AuditSettings.TOPIC)) {
      return;
    }
    String problem = "the audit topic is open to all users";
    if (!isSet(AUTHORIZER)) {
      add(problem, ADD_ACLS);
    } else if (text(AUTHORIZER).equals(StandardAuthorizer.class.getName())) {
      String topic = text(AuditSettings.TOPIC);
      List<StandardAcl> matching = acls.stream().filter(acl -> covers(acl, topic)).toList();
      if (matching.isEmpty()
          ? Boolean.parseBoolean(text("allow.everyone.if.no.acl.found"))
          : matching.stream().anyMatch(Exposures::allowsEveryone)) {
        add(problem, "give the topic ACLs for named users, and none for User:*");
      }
    }
  }

  private static boolean covers(StandardAcl acl, String topic) {
    return acl.resourceType() == ResourceType.TOPIC
        && (acl.patternType() == PatternType.PREFIXED
            ? topic.startsWith(acl.resourceName())
            : acl.resourceName().equals(topic) || acl.resourceName().equals("*"));
  }

  private static boolean allowsEveryone(StandardAcl acl) {
    return acl.principal().equals("User:*")
        && acl.permissionType() == AclPermissionType.ALLOW
        && List.of(AclOperation.ALL, AclOperation.READ, AclOperation.WRITE)
            .contains(acl.operation());
  }

  private void deadLetters(MetadataImage image) {
    if (isSet(AUTHORIZER)) {
      image.configs().resourceData().keySet().stream()
          .filter(it -> it.type() == ConfigResource.Type.GROUP)
          .map(ConfigResource::name)
          .filter(group -> !DeadLetterSettings.withoutAuthor(image, group).isEmpty())
          .sorted()
          .limit(MAX_GROUPS)
          .forEach(group ->
              uncheckedLetters(
                  ShellWords.word(group), DeadLetterSettings.withoutAuthor(image, group)));
    }
  }

  /// Omits the topic's name, which requires DESCRIBE_CONFIGS on the group.
  private void uncheckedLetters(String group, List<String> keys) {
    add(
        "the dead letters of group "
            + group
            + " are written without an ACL check, because the user that set them up is unknown",
        "check which users can read its dead-letter topic, then set the values again (at the source, if a link copies them from Millrace): millrace config set group "
            + group
            + keys.stream()
                .map(key -> " " + key + (key.equals(DeadLetterSettings.TOPIC) ? "=TOPIC" : "=true"))
                .collect(Collectors.joining()));
  }

  private void storedSecrets() {
    Stream.of(config.clusterProperties(), config.brokerProperties())
        .flatMap(stored -> Secrets.literalIn(stored).stream())
        .forEach(key ->
            add(
                key + " is stored in plain text in the metadata log",
                "put a new secret into the node's file, and unset the dynamic setting"));
  }

  private void tierEncryption() {
    if (isSet(TIER_KEY_FILE) && !Boolean.parseBoolean(text(TIER_ENCRYPTION_REQUIRED))) {
      add(
          "unencrypted objects are accepted, so write access to the tier store permits forged records",
          "set "
              + TIER_ENCRYPTION_REQUIRED
              + "=true once all objects from before the encryption have expired");
    }
  }

  private boolean isSet(String key) {
    return !text(key).isEmpty();
  }

  private String text(String key) {
    return ConsoleSettings.text(properties, key);
  }

  private void add(String text, String remedy) {
    found.add(new SettingWarning(true, text, remedy));
  }
}
