package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Linking;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// `millrace apply` and `export`, which work on Apache Kafka too.
class ApplyTest {
  @RegisterExtension
  static final Broker broker =
      Broker.judged()
          .with("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
          .with("super.users", "User:ANONYMOUS");

  @TempDir Path folder;

  private Program.Ended apply(String yaml, String... options) throws IOException {
    Files.writeString(folder.resolve("all.yaml"), yaml);
    return broker.run(
        Stream.concat(Stream.of("apply", "-f", folder.toString()), Stream.of(options))
            .toArray(String[]::new));
  }

  private static String strimzi(String kind, String name, String spec) {
    return "---\n{apiVersion: kafka.strimzi.io/v1beta2, kind: %s, metadata: {name: %s}, spec: {%s}}\n"
        .formatted(kind, name, spec);
  }

  private static String topic(String name, String spec) {
    return strimzi("KafkaTopic", name, spec);
  }

  private static String reader(String name, String topic, String more) {
    return strimzi(
        "KafkaUser",
        name,
        "authorization: {type: simple, acls: [{resource: {type: topic, name: %s}, operation: Read}]}, %s"
            .formatted(topic, more));
  }

  private static String scope(String spec) {
    String id = broker.run("export", "--prefix", "none", "--json").expectSuccess().out();
    return "---\n{apiVersion: millrace.io/v1, kind: Scope, metadata: {name: s}, spec: {clusterIds: %s, %s}}\n"
        .formatted(id.replaceFirst("(?s).*\"clusterIds\":(\\[.*?]).*", "$1"), spec);
  }

  private static List<String> topics(String prefix) {
    return broker.run("export", "--prefix", prefix).lines().stream()
        .filter(it -> it.startsWith("  name: " + prefix))
        .map(it -> it.substring("  name: ".length()))
        .toList();
  }

  @Test
  void aSecondRunAndAnExportChangeNothing() throws IOException {
    String files =
        topic(
                "all",
                "topicName: All_Kinds, partitions: 2, config: {retention.ms: 6.048e+08, min.cleanable.dirty.ratio: 0,"
                    + " cleanup.policy: 'compact, delete', preallocate: FALSE, segment.bytes: 64MiB}")
            + reader(
                "all-tls",
                "All_Kinds",
                "authentication: {type: tls}, quotas: {controllerMutationRate: 0.5}")
            + reader(
                "all-scram",
                "'*'",
                "authentication: {type: scram-sha-512}, quotas: {producerByteRate: 100000000}")
            + """
            ---
            {apiVersion: v1, kind: Secret, metadata: {name: all-scram}, data: {password: c2VjcmV0}}
            ---
            {apiVersion: millrace.io/v1, kind: KafkaGroup, metadata: {name: all}, spec: {config: {consumer.session.timeout.ms: 50s}}}
            ---
            {apiVersion: millrace.io/v1, kind: KafkaQuota, metadata: {name: a}, spec: {user: <default>, clientId: x, quotas: {requestPercentage: 50}}}
            ---
            {apiVersion: millrace.io/v1, kind: KafkaQuota, metadata: {name: b}, spec: {ip: 10.0.0.7, quotas: {connectionCreationRate: 5}}}
            ---
            {apiVersion: millrace.io/v1, kind: KafkaAcl, metadata: {name: c}, spec: {principal: 'User:*',
             acls: [{type: deny, host: 10.0.0.7, resource: {type: transactionalId, name: t, patternType: prefix}, operations: [Write, Describe]}]}}
            """;

    assertThat(apply(files).expectSuccess().out()).contains("+ ACL ALLOW User:CN=all-tls");
    assertThat(apply(files, "--check").exitCode()).isEqualTo(1);
    assertThat(apply(files, "--execute").expectSuccess().out()).contains("11 created");
    assertThat(apply(files, "--execute").expectSuccess().lines()).containsExactly("no differences");

    String export = broker.run("export").expectSuccess().out();
    assertThat(export).contains("topicName: All_Kinds", "tls-external", "retention.ms: 604800000");
    assertThat(apply(export, "--prune", "--check").expectSuccess().lines())
        .containsExactly("no differences");
    String withoutQuota =
        files.replace("controllerMutationRate: 0.5", "") + scope("quotas: [CN=all*]");
    assertThat(apply(withoutQuota, "--prune", "--execute").expectSuccess().out())
        .contains("- quota controller_mutation_rate", "1 deleted");
    // A wildcard would be drift for the other tests.
    broker.run("acl", "remove", "all-scram", "--execute").expectSuccess();
  }

  @Test
  void aRemovedSettingIsUnsetButLosesNoRecordsWithoutConsent() throws IOException {
    apply(topic("unset", "config: {retention.ms: -1, segment.ms: 1h}"), "--execute")
        .expectSuccess();

    assertThat(
            apply(topic("unset", "partitions: 3, config: {retention.ms: -1}"), "--execute")
                .expectSuccess()
                .out())
        .contains("partitions: 1 -> 3", "segment.ms: 3600000 -> unset");
    assertThat(apply(topic("unset", ""), "--execute").err()).contains("--accept loses-records");
    apply(topic("unset", ""), "--execute", "--accept", "loses-records").expectSuccess();
    apply(topic("unset", ""), "--check").expectSuccess();
  }

  @Test
  void anImpossibleChangeStopsTheWholeRun() throws IOException {
    apply(topic("stop-a", "partitions: 2"), "--execute").expectSuccess();
    String valid = topic("stop-b", "");

    assertThat(apply(valid + topic("stop-a", "partitions: 1, replicas: 2"), "--execute").err())
        .contains("all.yaml:4", "cannot be removed", "--replication-factor 2");
    assertThat(
            apply(valid + topic("stop-c", "config: {\n retention.millis: 1}"), "--execute").err())
        .contains("all.yaml:5", "retention.millis");
    assertThat(
            apply(valid + reader("new", "x", "authentication: {type: scram-sha-512}"), "--execute")
                .err())
        .contains("MILLRACE_SECRET_NEW_PASSWORD");
    assertThat(topics("stop-")).containsExactly("stop-a");
  }

  @Test
  void anAclByHandIsDriftAndOnlyAScopeDeletesIt() throws IOException {
    String files = topic("drift", "") + reader("drift-app", "drift", "");
    apply(files, "--execute").expectSuccess();
    broker.run("acl", "allow", "other-team", "read", "topic", "elsewhere").expectSuccess();
    apply(files, "--check").expectSuccess();

    broker.run("acl", "allow", "stranger", "read", "topic", "dr*").expectSuccess();
    broker.run("acl", "allow", "drift-app", "write", "topic", "elsewhere").expectSuccess();
    Await.untilTrue(
        "it is visible", () -> broker.run("acl", "list").out().contains("drift-app write"));

    assertThat(apply(files, "--check").exitCode()).isEqualTo(1);
    assertThat(apply(files + scope("acls: [drift-*]"), "--execute").out()).contains("0 deleted");
    assertThat(
            apply(files + scope("acls: [drift-*]"), "--prune", "--execute").expectSuccess().out())
        .contains("- ACL ALLOW User:drift-app", "! ACL ALLOW User:stranger", "1 deleted");
    apply(files + scope("ignore: [stranger]"), "--check").expectSuccess();
  }

  @Test
  void pruningNeedsTheRightClusterAScopeAndDeclarations() throws IOException {
    String kept = topic("prune-kept", "");
    apply(
            kept
                + topic("prune-gone", "config: {}")
                + topic("prune-paused", "")
                + topic("prune-app-changelog", "")
                + topic("prunes", ""),
            "--execute")
        .expectSuccess();
    String scope = scope("topics: [prune-*]");
    String paused =
        topic("prune-paused, annotations: {strimzi.io/managed: 'false'}", "partitions: 9");
    String[] prune = {"--prune", "--execute", "--accept", "loses-records"};

    assertThat(apply("", prune).err()).contains("declares nothing");
    assertThat(apply(kept, prune).err()).contains("needs a Scope");
    assertThat(apply(scope, prune).err()).contains("declare no topics in prune-*");
    assertThat(apply(kept + scope.replaceFirst("\\[.*?]", "[other]"), prune).err())
        .contains("the files are for cluster other");
    assertThat(topics("prune")).hasSize(5);

    apply(kept + paused + scope, prune).expectSuccess();
    assertThat(topics("prune"))
        .containsExactly("prune-app-changelog", "prune-kept", "prune-paused", "prunes");
  }

  @Test
  @OnlyMillrace
  void theBrokersConsentAppliesAndSoDoesAMissingTrash() throws IOException {
    String kept = topic("final-kept", "config: {change.consent.required: true, retention.ms: 7d}");
    apply(kept + topic("final-gone", "config: {trash.enable: false}"), "--execute").expectSuccess();

    assertThat(apply(kept + scope("topics: [final-*]"), "--prune", "--execute").err())
        .contains("--accept loses-records");
    assertThat(apply(kept.replace("7d", "1d")).expectSuccess().err()).contains("Requires --accept");
    assertThat(apply(kept.replace("7d", "1d"), "--execute").exitCode()).isEqualTo(1);
    apply(kept.replace("7d", "1d"), "--execute", "--accept", "loses-records").expectSuccess();
    assertThat(topics("final-")).hasSize(2);
  }

  @Test
  @OnlyMillrace
  void mirrorsAreNeitherChangedNorPrunedNorExported() throws IOException {
    try (var east = Linking.node();
        var west = Linking.node()) {
      Linking.startPair(east, west);
      east.succeed("topic create declared undeclared");
      Linking.execute(west, "create peer");
      Await.untilTrue(
          "both are mirrored",
          () -> west.run("topic describe declared undeclared").exitCode() == 0);
      String export = west.succeed("export");
      Path file =
          Files.writeString(
              folder.resolve("all.yaml"), export + topic("declared", "partitions: 9"));

      assertThat(export).doesNotContain("KafkaTopic");
      assertThat(west.succeed("apply --prune --execute -f", file.toString()))
          .isEqualTo("no differences\n");
      Files.writeString(file, topic("later", ""));
      assertThat(west.run("apply --execute -f", file.toString()).err())
          .contains("--accept two-writers");
    }
  }
}
