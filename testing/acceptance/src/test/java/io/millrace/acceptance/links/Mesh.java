package io.millrace.acceptance.links;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.harness.TestCluster;
import io.millrace.acceptance.secure.Authority;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Clusters that have each other as remotes, and a profile for each.
final class Mesh implements AutoCloseable {
  private final Path directory = Suite.scratchDirectory("mesh");
  private final Commands commands = new Commands(Map.of("XDG_CONFIG_HOME", directory.toString()));
  private final Map<String, TestCluster> clusters = new LinkedHashMap<>();

  /// @param secure whether to use mutual TLS, and give the links only the manual's permissions
  void start(List<String> regions, int size, boolean secure) {
    Authority authority = secure ? new Authority(directory) : null;
    Map<String, Object> admin = tls(authority, "admin");
    Map<String, Object> link = tls(authority, "link");
    for (String region : regions) {
      String listener = secure ? "CLIENTS:SSL" : "CLIENTS:PLAINTEXT";
      var cluster =
          TestCluster.combined(size, "INTERNAL:PLAINTEXT", listener, "CONTROLLER:PLAINTEXT");
      clusters.put(region, cluster.staticQuorum("CONTROLLER").connect("CLIENTS", admin));
    }
    clusters.forEach((region, cluster) -> {
      for (NodeProcess node : cluster.nodes()) {
        node.jvmOptions("-XX:TieredStopAtLevel=1 -Xmx256m")
            .with("inter.broker.listener.name", "INTERNAL")
            .with("group.initial.rebalance.delay.ms", 0)
            .with("default.replication.factor", size)
            .with("transaction.state.log.min.isr", 1);
        for (String topic : List.of("offsets.topic", "transaction.state.log")) {
          node.with(topic + ".num.partitions", size).with(topic + ".replication.factor", size);
        }
        for (String other : regions) {
          if (!other.equals(region)) {
            node.withRemote(other, bootstrap(other));
            link.forEach((key, value) -> node.with("link.remote." + other + "." + key, value));
          }
        }
        if (secure) {
          admin.forEach((key, value) -> {
            if (key.startsWith("ssl.")) {
              node.with(key, value);
            }
          });
          node.with("ssl.client.auth", "required")
              .with("ssl.principal.mapping.rules", "RULE:^CN=(.*)$/$1/")
              .with(
                  "authorizer.class.name",
                  "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
              .with("super.users", "User:admin;User:ANONYMOUS");
        }
      }
      cluster.start();
    });
    clusters.forEach((region, cluster) -> {
      cluster.awaitReady();
      run("profile set "
              + region
              + " -b "
              + bootstrap(region)
              + admin.entrySet().stream().map(it -> " -X " + it).collect(Collectors.joining()))
          .expectSuccess();
      if (secure) {
        authorizeLinks(region);
      }
    });
  }

  private void authorizeLinks(String region) {
    Clients.get(
        clients(region)
            .admin()
            .createAcls(
                List.of(
                    allow(ResourceType.TOPIC, "*", AclOperation.READ),
                    allow(ResourceType.TOPIC, "*", AclOperation.DESCRIBE_CONFIGS),
                    allow(ResourceType.GROUP, "billing", AclOperation.DESCRIBE),
                    allow(ResourceType.CLUSTER, "kafka-cluster", AclOperation.ALTER)))
            .all());
  }

  private static AclBinding allow(ResourceType type, String name, AclOperation operation) {
    return new AclBinding(
        new ResourcePattern(type, name, PatternType.LITERAL),
        new AccessControlEntry("User:link", "*", operation, AclPermissionType.ALLOW));
  }

  private static Map<String, Object> tls(@Nullable Authority authority, String user) {
    return authority == null
        ? Map.of()
        : Map.of(
            "security.protocol",
            "SSL",
            "ssl.keystore.type",
            "PEM",
            "ssl.keystore.location",
            authority.renew(user).toString(),
            "ssl.truststore.type",
            "PEM",
            "ssl.truststore.location",
            authority.ca().toString());
  }

  private String bootstrap(String region) {
    return clients(region).bootstrap();
  }

  Clients clients(String region) {
    return Clients.at(clusters, region).clients();
  }

  Program.Ended run(String command) {
    return commands.run(List.of(command.split(" ")), "");
  }

  /// Starts a command that keeps running.
  Program.Running launch(String command) {
    return Millrace.command(command.split(" "))
        .with("XDG_CONFIG_HOME", directory.toString())
        .start();
  }

  /// Repeats a command until it succeeds.
  String await(String command) {
    return Await.until(
            command,
            Await.PATIENCE,
            Duration.ofSeconds(1),
            () -> run(command),
            it -> it.exitCode() == 0)
        .out();
  }

  void kill(String region) {
    Clients.at(clusters, region).kill();
  }

  void restart(String region) {
    Clients.at(clusters, region).start().awaitReady();
  }

  @Override
  public void close() {
    try (commands) {
      clusters.values().forEach(TestCluster::close);
    } finally {
      Suite.delete(directory);
    }
  }
}
