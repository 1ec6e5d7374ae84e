package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.TrashCluster.COPY;
import static io.millrace.simulation.scene.TrashCluster.ORDERS;
import static io.millrace.simulation.scene.TrashCluster.QUICK;
import static io.millrace.simulation.scene.TrashCluster.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.api.RequestParser;
import io.millrace.admin.change.ChangePlan;
import io.millrace.admin.change.ChangeRequest;
import io.millrace.admin.change.Resources;
import io.millrace.admin.group.LagReport;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.runtime.World;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedCluster;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.Errors;

/// The undo commands that reviews print, and restores beside cordoned brokers.
public final class UndoScenes {
  private UndoScenes() {}

  public static void commitsWithoutMembershipNeitherEvictNorHideAReset() {
    var c = new TrashCluster(1, QUICK, Map.of());
    c.admin.commit("billing", ORDERS, 400);
    c.admin.commit("billing", ORDERS, 500);
    String undo =
        apply(c, "action=reset-offsets&name=billing&value=orders-0%3D900&value=orders-1%3D900");
    for (int i = 1; i <= 24; i++) {
      World machine = c.clusters.world.node(SimulatedCluster.CLIENTS);
      var consumer =
          new ClusterClient(
              machine, machine.loops().getFirst(), "source-" + i, c.site.cluster.bootstrap());
      consumer
          .any()
          .call(
              Requests.commit("billing", c.site.topicId("orders"), 0, 900L + i), c.clusters::await);
    }
    assertThat(c.causes()).hasSize(21);
    c.run(1);
    c.killAndRestart();

    var byName = new TrashOperations.Restore("billing", null, null, List.of(), List.of());
    assertThat(c.site.read(TrashOperations.RESTORE, byName).partitions())
        .extracting(Risk.Range::from)
        .containsExactly(500L, -1L);
    c.restore(undo, null);

    assertThat(
            c.site
                .read(LagReport.OPERATION, new LagReport.Request(List.of("billing")))
                .groups()
                .getFirst()
                .partitions())
        .extracting(LagReport.Partition::committed)
        .containsExactly(500L);
    assertThatThrownBy(() -> c.restore(undo, null)).hasMessageContaining("no entry");
  }

  public static void eachChangeOfAGroupHasItsOwnUndo() {
    var c = new TrashCluster(1, QUICK, Map.of());
    c.write(10);
    c.admin.commit("billing", ORDERS, 1);
    c.admin.setShareStart("queue", ORDERS, 1);
    for (String group : List.of("billing", "queue")) {
      LongSupplier offset =
          () -> group.equals("queue") ? c.admin.shareStart(group) : c.admin.committed(group);
      String reset = apply(c, "action=reset-offsets&value=orders-0%3D5&name=" + group);
      String deletion = apply(c, "action=delete-group&name=" + group);

      c.restore(reset, null);
      assertThat(offset.getAsLong()).isEqualTo(1);
      c.restore(deletion, null);
      assertThat(offset.getAsLong()).isEqualTo(5);
    }
  }

  public static void anUndoIgnoresLaterChangesOfTheSameTopicName() {
    var c = new TrashCluster(1, QUICK, Map.of());
    c.write(6);
    var records = read(c.site, ORDERS);
    String trim = apply(c, "action=trim&name=orders&value=0%3D2");
    c.restore(trim, "copy");
    c.expect(COPY, records);
    apply(c, "action=trim&name=orders&value=0%3D4");
    assertThatThrownBy(() -> c.restore(trim, "other")).hasMessageContaining("no entry");

    String deletion = apply(c, "action=delete-topic&name=orders");
    c.site.createTopic("orders", 1, Map.of());
    c.run(1);
    c.write(1);
    c.delete("orders");
    c.restore(deletion, null);

    c.expect(ORDERS, records.subList(4, 6));
  }

  public static void theUndoOfARetentionChangeIgnoresOlderEntries() {
    var c = new TrashCluster(1, QUICK, Map.of());
    c.write(6);
    apply(c, "action=trim&name=orders&value=0%3D2");
    String harmless = apply(c, "action=configure-topic&name=orders&value=retention.ms%3D3600000");
    assertThatThrownBy(() -> c.restore(harmless, "copy")).hasMessageContaining("no entry");

    var records = read(c.site, ORDERS);
    String harmful = apply(c, "action=configure-topic&name=orders&value=retention.ms%3D1");
    c.run(40);
    c.restore(harmful, "copy");
    assertThat(read(c.site, COPY)).containsAll(records);
  }

  public static void aTopicReturnsWithAllReplicasAlthoughABrokerIsCordoned() {
    var c = new TrashCluster(3, QUICK, Map.of());
    c.write(3);
    var records = read(c.site, ORDERS);
    c.delete("orders");
    Requests.error(
            c.site.send(
                c.node(1),
                AdminRequests.set(Resources.broker(1), Map.of("cordoned.log.dirs", "*"))))
        .maybeThrow();
    c.clusters.await(
        "the cordon", () -> !c.site.cluster.image().cluster().broker(1).hasUncordonedDirs());

    c.restore("orders", null);

    c.expect(ORDERS, records);
    assertThat(c.site.cluster.image().topics().getTopic("orders").partitions().get(0).isr)
        .hasSize(3);
    assertThat(Requests.error(c.site.send(AdminRequests.create("new", 1, 3))))
        .isEqualTo(Errors.INVALID_REPLICATION_FACTOR);
  }

  /// @return the entry that the undo command names
  private static String apply(TrashCluster c, String parameters) {
    ChangeRequest change = RequestParser.parse(ChangeRequest.class, parameters);
    String command = c.site.read(ChangePlan.OPERATION, change).review().risks().getFirst().undo();
    c.site.apply(ChangePlan.OPERATION, change);
    c.run(2);
    return command.split(" ", -1)[3];
  }
}
