package io.millrace.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.report.SettingWarning;
import io.millrace.config.ConfigView;
import io.millrace.config.DeclaredUser;
import io.millrace.config.NodeConfig;
import io.millrace.metadata.config.DeadLetterSettings;
import io.millrace.metadata.image.TestImages;
import io.millrace.runtime.MemoryLimits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.server.common.MetadataVersion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingReportsTest {
  private static final OverriddenFormat NO_FORMAT = new OverriddenFormat(List.of(), Map.of(), null);
  private static final String SCRAM = "sasl.enabled.mechanisms=SCRAM-SHA-512";
  private static final String OPENID =
      "console.listener=localhost:1 console.openid.issuer=https://id.example";
  private static final String ACLS =
      " authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer super.users=User:ANONYMOUS";

  @ParameterizedTest
  @CsvSource({
    "PLAINTEXT, node.id=1, without authentication",
    "SSL, node.id=1,",
    "SSL, listener.name.out.ssl.client.auth=requested, without authentication",
    "SASL_PLAINTEXT, listener.name.out.sasl.enabled.mechanisms=PLAIN, credentials without TLS",
    "SASL_SSL, sasl.enabled.mechanisms=PLAIN,",
    "SASL_SSL, " + SCRAM + ",",
    "SASL_SSL, sasl.enabled.mechanisms=OAUTHBEARER sasl.oauthbearer.jwks.endpoint.url=http://id.example, signing keys",
    "SSL, metrics.listener=HOST:1, metrics show",
    "SSL, metrics.listener=HOST:1 metrics.bearer.auth.token=t, without TLS",
    "SSL, metrics.listener=HOST:1 metrics.bearer.auth.token=t metrics.ssl.listener.name=OUT,",
    "SSL, " + OPENID + ", full access",
    "SSL, " + OPENID + ACLS + ",",
    "SSL, " + OPENID + ACLS + " console.openid.user.claim=nickname, edit",
    "SSL, console.listener=localhost:1 console.masks=t:card, masks",
    "SSL, tier.encryption.key.file=/key, forged records",
    "SSL, tier.encryption.key.file=/key tier.encryption.required=true,",
    "SSL, audit.log.topic=audit, audit topic",
    "SSL, audit.log.topic=audit" + ACLS + ",",
    "SSL, audit.log.topic=audit allow.everyone.if.no.acl.found=true" + ACLS + ", audit topic"
  })
  void onlyAReachableNodeIsExposed(String protocol, String settings, String expected)
      throws Exception {
    assertThat(warnings(configs("127.0.0.1", protocol, settings), 0)).isEmpty();
    assertThat(warnings(configs("broker.example", protocol, settings), 0))
        .hasSize(expected == null ? 0 : 1)
        .allMatch(text -> text.contains(expected));
  }

  @Test
  void reportsStoredSecretsUnappliedSettingsAndLostAuditEvents() throws Exception {
    ConfigView configs = configs("broker.example", "SSL", "node.id=1");
    var delta = new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
    for (String key : List.of("listener.name.out.ssl.key.password", "log.retention.ms")) {
      delta.replay(TestImages.setting(ConfigResource.Type.BROKER, "1", key, "hunter2"));
    }
    configs.onImage(delta, delta.apply(MetadataProvenance.EMPTY), null);

    assertThat(warnings(configs, 1))
        .containsExactly(
            "listener.name.out.ssl.key.password is stored in plain text in the metadata log",
            "the stored setting log.retention.ms is not applied",
            "the audit log has lost events since the start");
  }

  @ParameterizedTest
  @CsvSource({
    "min.insync.replicas=2, BROKER, '', min.insync.replicas, 1, set broker default min.insync.replicas=2",
    "min.insync.replicas=2, BROKER, '', min.insync.replicas, 2,",
    "node.id=1, BROKER, '', min.insync.replicas, 2,",
    "log.retention.hours=1, BROKER, '', log.retention.ms, 3600000,",
    "log.retention.hours=2, BROKER, '', log.retention.ms, 3600000, unset broker default log.retention.ms",
    "max.connections=500, BROKER, 1, max.connections, 600, unset broker 1 max.connections",
    "transaction.state.log.min.isr=2, TOPIC, __transaction_state, min.insync.replicas, 1, set topic __transaction_state min.insync.replicas=2",
    "transaction.state.log.min.isr=3, TOPIC, __transaction_state, min.insync.replicas, 1,"
  })
  void aStoredValueThatOverridesAConfiguredOneIsReportedWithTheCommand(
      String configured,
      ConfigResource.Type type,
      String name,
      String key,
      String value,
      String command)
      throws Exception {
    ConfigView configs = configs("127.0.0.1", "SSL", configured);
    var delta = new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
    Uuid id = new Uuid(1, 1);
    delta.replay(new TopicRecord().setName("__transaction_state").setTopicId(id));
    delta.replay(new PartitionRecord().setTopicId(id).setReplicas(List.of(1, 2)));
    delta.replay(TestImages.setting(type, name, key, value));
    MetadataImage image = delta.apply(MetadataProvenance.EMPTY);
    configs.onImage(delta, image, null);

    assertThat(
            new SettingReports(
                    configs, NO_FORMAT, () -> image, MemoryLimits.USUAL, () -> 0, List.of())
                .warnings())
        .hasSize(command == null ? 0 : 1)
        .allMatch(warning -> warning.remedy().endsWith("millrace config " + command));
  }

  @ParameterizedTest
  @CsvSource({
    "node.id=1, 0",
    "offsets.topic.num.partitions=1, 0",
    "offsets.topic.num.partitions=2, 1"
  })
  void reportsADifferentPartitionCountOfAnInternalTopic(String configured, int expected)
      throws Exception {
    Uuid id = new Uuid(1, 1);
    MetadataImage image =
        image(
            new TopicRecord().setName("__consumer_offsets").setTopicId(id),
            new PartitionRecord().setTopicId(id).setReplicas(List.of(1)));

    assertThat(OverriddenSettings.of(configs("127.0.0.1", "SSL", configured), image))
        .hasSize(expected)
        .allMatch(it -> it.remedy().contains("set offsets.topic.num.partitions=1"));
  }

  @Test
  void aDeclaredUserIsReportedUntilTheClusterHasItsPassword() throws Exception {
    var declared = new DeclaredUser(credential(ScramMechanism.SCRAM_SHA_512, "hunter2"), "hunter2");
    var format = new OverriddenFormat(List.of(declared), Map.of(), null);

    assertThat(format.warnings(image()))
        .singleElement()
        .matches(it -> it.remedy().endsWith(": millrace user add 'a b' --mechanism SCRAM-SHA-512"));
    assertThat(format.warnings(image(credential(ScramMechanism.SCRAM_SHA_256, "hunter2"))))
        .singleElement()
        .matches(it -> it.remedy().endsWith("--mechanism SCRAM-SHA-256 --mechanism SCRAM-SHA-512"));
    assertThat(format.warnings(image(credential(ScramMechanism.SCRAM_SHA_512, "other"))).toString())
        .contains("millrace user password 'a b'")
        .doesNotContain("hunter2");
    assertThat(format.warnings(image(credential(ScramMechanism.SCRAM_SHA_512, "hunter2"))))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "0, 4.0,",
    "1, , upgrade --feature share.version=1",
    "0, 4.1, upgrade --release-version 4.1",
    "0, 3.9, restart it",
    "0, latest, restart it"
  })
  void reportsDeclaredFeatureLevelsThatTheClusterLacks(short level, String release, String remedy) {
    var format = new OverriddenFormat(List.of(), Map.of("share.version", level), release);

    assertThat(format.warnings(image()))
        .hasSize(remedy == null ? 0 : 1)
        .allMatch(it -> it.remedy().endsWith(remedy));
  }

  @Test
  void reportsDeadLettersWithoutAnAuthorIfThereIsAnAuthorizer() throws Exception {
    MetadataImage image =
        image(
            TestImages.setting(
                ConfigResource.Type.GROUP, "jobs", DeadLetterSettings.TOPIC, "dlq.jobs"));

    assertThat(Exposures.of(configs("broker.example", "SSL", "node.id=1"), image)).isEmpty();
    assertThat(Exposures.of(configs("broker.example", "SSL", ACLS.strip()), image))
        .singleElement()
        .matches(
            it -> it.remedy().endsWith("set group jobs " + DeadLetterSettings.TOPIC + "=TOPIC"));
  }

  @Test
  void aMessageSizeThatNoRequestCanCarryIsReportedWithTheLimitToRaise() throws Exception {
    var small = new MemoryLimits(64 << 20, 128 << 20);
    var configs = new ConfigView(NodeConfig.parse(Map.of("message.max.bytes", "52428800")));
    assertThat(MessageSizeCheck.of(configs, MetadataImage.EMPTY, MemoryLimits.USUAL)).isEmpty();
    assertThat(MessageSizeCheck.of(configs, MetadataImage.EMPTY, small))
        .containsExactly(
            new SettingWarning(
                false,
                "message.max.bytes allows 52428800 bytes, but requests of more than 26843545 bytes are refused",
                "lower it, or raise -XX:MaxDirectMemorySize (MILLRACE_OPTS) to 126m"));

    var topic =
        TestImages.setting(ConfigResource.Type.TOPIC, "videos", "max.message.bytes", "150000000");
    assertThat(MessageSizeCheck.of(configs, image(topic), MemoryLimits.USUAL))
        .containsExactly(
            new SettingWarning(
                false,
                "max.message.bytes of 1 topic allows 150000000 bytes, but requests of more than 104857600 bytes are refused",
                "lower it, or raise socket.request.max.bytes to 150001024"));
  }

  private static UserScramCredentialRecord credential(ScramMechanism mechanism, String password)
      throws Exception {
    var salted = new ScramFormatter(mechanism).generateCredential(password, 4096);
    return new UserScramCredentialRecord()
        .setName("a b")
        .setMechanism(mechanism.type())
        .setSalt(salted.salt())
        .setServerKey(salted.serverKey())
        .setIterations(salted.iterations());
  }

  private static MetadataImage image(ApiMessage... records) {
    var delta = new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
    delta.replay(
        new FeatureLevelRecord()
            .setName(MetadataVersion.FEATURE_NAME)
            .setFeatureLevel(MetadataVersion.IBP_4_0_IV3.featureLevel()));
    List.of(records).forEach(delta::replay);
    return delta.apply(MetadataProvenance.EMPTY);
  }

  @ParameterizedTest
  @CsvSource({
    "metric.reporters=com.linkedin.kafka.cruisecontrol.metricsreporter.CruiseControlMetricsReporter,"
        + " so Cruise Control gets no metrics",
    "kafka.metrics.reporters=com.example.Graphite, com.example.Graphite in kafka.metrics.reporters",
    "metric.reporters=org.apache.kafka.common.metrics.JmxReporter,"
  })
  void theStartAndHealthNameAReporterThatIsNotRun(String setting, String expected)
      throws Exception {
    ConfigView configs = configs("localhost", "PLAINTEXT", setting);

    for (List<String> warnings : List.of(warnings(configs, 0), configs.node().warnings())) {
      assertThat(warnings)
          .filteredOn(it -> it.contains("is not run"))
          .hasSize(expected == null ? 0 : 1)
          .allMatch(it -> it.contains(expected));
    }
  }

  private static List<String> warnings(ConfigView configs, long lostAuditEvents) {
    var reports =
        new SettingReports(
            configs,
            NO_FORMAT,
            () -> MetadataImage.EMPTY,
            MemoryLimits.USUAL,
            () -> lostAuditEvents,
            List.of());
    return reports.warnings().stream().map(SettingWarning::text).toList();
  }

  private static ConfigView configs(String host, String protocol, String settings)
      throws Exception {
    Map<String, String> properties = new HashMap<>();
    properties.put("listeners", NodeConfig.DEFAULTS.get("listeners") + ",OUT://" + host + ":9094");
    properties.put(
        "listener.security.protocol.map",
        "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,OUT:" + protocol);
    properties.put("ssl.client.auth", "required");
    for (String setting : settings.replace("HOST", host).split(" ", -1)) {
      String[] parts = setting.split("=", 2);
      properties.put(parts[0], parts[1]);
    }
    return new ConfigView(NodeConfig.parse(properties));
  }
}
