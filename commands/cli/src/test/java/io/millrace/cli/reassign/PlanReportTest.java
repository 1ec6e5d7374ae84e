package io.millrace.cli.reassign;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.balance.Balancer;
import io.millrace.admin.balance.Goals;
import io.millrace.admin.balance.Layout;
import io.millrace.admin.balance.Layout.Broker;
import io.millrace.admin.balance.Layout.Placement;
import io.millrace.admin.balance.Layout.Role;
import io.millrace.admin.balance.Plan;
import io.millrace.admin.balance.Volume;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Json;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/// How a plan is explained.
class PlanReportTest {

  private static final long GB = 1_000_000_000;

  /// Two of three brokers lead busy partitions, one disk is nearly full.
  private static final Plan PLAN =
      Balancer.plan(
          new Layout(
              List.of(broker(1, 90), broker(2, 500), broker(3, 600)),
              List.of(
                  placement(0, 150, 20, 1, 2),
                  placement(1, 150, 20, 2, 3),
                  placement(2, 150, 1, 3, 1))),
          Goals.ALL);

  private static Broker broker(int id, long freeGb) {
    return new Broker(id, "", Role.OPEN, new Volume(1_000 * GB, freeGb * GB));
  }

  private static Placement placement(int partition, long gb, int mbPerSecond, Integer... replicas) {
    return new Placement(
        new TopicPartition("orders", partition),
        List.of(replicas),
        gb * GB,
        mbPerSecond * 1_000_000L);
  }

  @Test
  void saysToPeopleWhatMovesAndWhy() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Console console = Console.to(new ByteArrayInputStream(new byte[0]), out, out);
    PlanReport.print(console, PLAN, List.of(), false);
    console.flush();

    assertThat(out.toString(StandardCharsets.UTF_8))
        .isEqualTo(
            """
            broker     replicas       leaders          disk             written/s  bytes
                 1       2 -> 1             1    91 -> 76 %     20.0 MB -> 1.0 MB  300.0 GB -> 150.0 GB
                 2            2             1          50 %               20.0 MB  300.0 GB
                 3       2 -> 3             1    40 -> 55 %     1.0 MB -> 20.0 MB  300.0 GB -> 450.0 GB
            orders-0  [1, 2] -> [3, 2]  copies 150.0 GB  broker 1's disk is 91 % full; broker 3 has 600.0 GB free
            orders-2  [3, 1] -> [1, 3]  broker 3 would lead more partitions than broker 1
            2 partitions, 150.0 GB to copy. Nothing was changed yet. Add --execute to apply the plan.
            """);
  }

  @Test
  void saysToProgramsTheSame() {
    assertThat(Json.write(PlanReport.json(PLAN, List.of(), false, 0)))
        .contains("\"goal\":\"full_disk\"")
        .contains("\"disk_percent\":91")
        .contains("\"leader_bytes_per_second\":20000000");
  }

  @Test
  void namesPartitionsThatTheirFirstReplicaDoesNotLead() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Console console = Console.to(new ByteArrayInputStream(new byte[0]), out, out);
    Plan balanced =
        Balancer.plan(
            new Layout(List.of(broker(1, 500)), List.of(placement(0, 1, 0, 1))), Goals.ALL);
    PlanReport.print(console, balanced, List.of(new TopicPartition("orders", 0)), false);
    console.flush();

    assertThat(out.toString(StandardCharsets.UTF_8))
        .endsWith(
            """
            not led by their first replicas, which are in sync: orders-0
            1 leader to go back to the first replica. Nothing was changed yet. Add --execute to apply the plan.
            """);
  }
}
