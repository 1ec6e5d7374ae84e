package io.millrace.acceptance.releases;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// A mesh of two single-node regions, with the worker `billing` and the view `search`. Both links
/// are owned by `eu`, which got `us.*` in a planned switch. Since 0.7, the worker `shipping` has an
/// offset there that the switch has fenced.
final class MeshedClusters implements AutoCloseable {
  static final String EU = "mesh-eu";
  static final String US = "mesh-us";
  static final TopicPartition ORDERS = new TopicPartition("eu.orders", 0);

  /// Added after `billing` had committed, so that the broker stored its initial offset.
  static final TopicPartition ADDED = new TopicPartition("eu.orders", 1);

  /// `shipping` committed offset 2 of it in `us`, and nothing since the switch.
  static final TopicPartition FENCED = new TopicPartition("us.orders", 0);

  final TestCluster eu = Stored.oneNode().with("link.sync.interval.ms", "200");
  final TestCluster us = Stored.oneNode().with("link.sync.interval.ms", "200");

  private final Path profiles = Suite.scratchDirectory("profiles");
  private final Commands commands = new Commands(Map.of("XDG_CONFIG_HOME", profiles.toString()));

  MeshedClusters() {
    eu.with("link.remote.us.bootstrap.servers", us.node(1).bootstrap());
    us.with("link.remote.eu.bootstrap.servers", eu.node(1).bootstrap());
    run("profile set eu -b " + eu.node(1).bootstrap());
    run("profile set us -b " + us.node(1).bootstrap());
  }

  void record(Release release) throws IOException {
    Map.of("eu.orders", eu, "us.orders", us)
        .forEach((topic, cluster) -> {
          var writing = new Writing(Stored.startNew(cluster).clients(), 1);
          writing.topic(topic, 1);
          writing.records(topic, 1, 0, 3);
        });
    run("link mesh eu us --workers billing,shipping --execute --timeout 60");
    eu.clients().commit("billing", ORDERS, 2);
    eu.clients().commit("search", ORDERS, 1);
    us.clients().commit("shipping", FENCED, 2);
    eu.succeed("topic alter eu.orders --partitions 2 --execute");
    awaitEqual("eu.orders");
    awaitEqual("us.orders");
    eu.succeed("link reverse us --execute");
    Await.untilTrue(
        "the worker's offsets are copied", () -> us.clients().committed("billing").size() == 2);
    Stored.save(eu, release, EU, () -> eu.node(1).kill());
    Stored.save(us, release, US, () -> us.node(1).kill());
  }

  /// Runs a command that must succeed, with a profile for each region.
  String run(String line) {
    return commands.run(List.of(line.split(" ")), "").expectSuccess().out();
  }

  /// Waits until both regions have the same records, with the same offsets and epochs.
  void awaitEqual(String topic) {
    Await.untilAsserted(
        topic + " is mirrored",
        () ->
            assertThat(Stored.read(us, topic))
                .isNotEmpty()
                .hasToString(Stored.read(eu, topic).toString()));
  }

  @Override
  public void close() {
    List.of(eu, us).forEach(TestCluster::close);
    commands.close();
    Suite.delete(profiles);
  }
}
