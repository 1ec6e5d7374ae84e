package io.millrace.cli.health;

import io.millrace.admin.health.Observation;
import io.millrace.admin.health.StoredRecords;
import io.millrace.console.access.BrokerClient;
import io.millrace.console.report.Reports;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.IntPredicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclOperation;

/// Asks the brokers about remote storage and corrupt records. Kafka's brokers tell nothing of it.
public final class StoredQuestion {

  /// It is an extra: nobody waits long for it.
  private static final int PATIENCE_MS = 2_000;

  private StoredQuestion() {}

  /// A user without the right CLUSTER_ACTION asks nobody: each refusal would be audited.
  ///
  /// @param config that `admin` was made with
  /// @param wanted by the broker's id
  public static Observation<StoredRecords> ask(
      Admin admin, Map<String, Object> config, IntPredicate wanted) {
    var options =
        new DescribeClusterOptions().includeAuthorizedOperations(true).timeoutMs(PATIENCE_MS);
    try {
      DescribeClusterResult cluster = admin.describeCluster(options);
      Set<AclOperation> rights = cluster.authorizedOperations().get();
      if (rights == null || !rights.contains(AclOperation.CLUSTER_ACTION)) {
        return Observation.unknown("requires CLUSTER_ACTION on the cluster");
      }
      List<Node> brokers =
          cluster.nodes().get().stream().filter(broker -> wanted.test(broker.id())).toList();
      try (BrokerClient client = new BrokerClient(config, PATIENCE_MS)) {
        return Observation.of(new Reports(client.to(brokers)).stored());
      }
    } catch (ExecutionException | KafkaException _) {
      return Observation.unknown("the brokers did not respond");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Observation.unknown("interrupted");
    }
  }
}
