package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.health.HealthReport;
import io.millrace.simulation.InRunLoader;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Warnings that take minutes, on a node that nobody asks meanwhile.
@ExtendWith(InRunLoader.class)
class ApplicationWarningsTest {
  private LinkedClusters clusters;
  private Site site;

  private SiteAdmin start() {
    clusters = new LinkedClusters(2, 1, Map.of(), "east").start();
    site = clusters.site("east");
    site.createTopic(ORDERS.topic(), 1, Map.of());
    assertThat(site.produce(ORDERS, "a", "b")).isEqualTo(Errors.NONE);
    return new SiteAdmin(clusters, site);
  }

  @Test
  void aMemberThatHangsAndLeavesBetweenTwoSamplesIsNamed() {
    SiteAdmin admin = start();
    admin.commit("billing", ORDERS, 1);
    admin.commit("abandoned", ORDERS, 1);
    admin.heartbeats("billing", 0);
    clusters.world.runFor(Duration.ofSeconds(10).toNanos()); // Its session expires.

    assertThat(warningsAfter(Duration.ofMinutes(1), "group_stuck")).isEmpty();
    assertThat(warningsAfter(Duration.ofMinutes(1), "group_stuck"))
        .singleElement()
        .asString()
        .contains("group billing", "left");
  }

  @Test
  void aLongTransactionIsNamedUntilItEnds() {
    Runnable commit = start().beginTransaction("payments", ORDERS, "c");

    assertThat(warningsAfter(Duration.ofSeconds(100), "transaction_open")).isEmpty();
    assertThat(warningsAfter(Duration.ofSeconds(30), "transaction_open"))
        .singleElement()
        .asString()
        .contains("transactional id payments");

    commit.run();
    assertThat(warningsAfter(Duration.ofSeconds(1), "transaction_open")).isEmpty();
  }

  @Test
  void aSettingThatDisconnectsClientsIsNamedWithItsRemoval() {
    SiteAdmin admin = start();
    admin.set(ConfigResource.Type.BROKER, "", "rebootstrap.principals", "User:a").maybeThrow();

    assertThat(warningsAfter(Duration.ofSeconds(1), "clients_disconnected")).hasSize(1);
    assertThat(site.read(HealthReport.OPERATION, new NoParameters()).problems())
        .anyMatch(it -> it.remedy().endsWith("config unset broker default rebootstrap.principals"));

    admin.set(ConfigResource.Type.BROKER, "", "rebootstrap.principals", "").maybeThrow();
    assertThat(warningsAfter(Duration.ofSeconds(1), "clients_disconnected")).isEmpty();
  }

  private List<String> warningsAfter(Duration time, String kind) {
    clusters.world.runFor(time.toNanos());
    return site.read(HealthReport.OPERATION, new NoParameters()).problems().stream()
        .filter(it -> it.kind().equals(kind))
        .map(HealthReport.Entry::text)
        .toList();
  }
}
