package io.millrace.console.report;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.group.LagReport;
import io.millrace.admin.group.LagSnapshot;
import io.millrace.admin.report.AuditTail;
import io.millrace.admin.report.BrokerReports;
import io.millrace.admin.report.LedPartition;
import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.admin.report.ShareRetention;
import io.millrace.admin.report.TrafficReport;
import io.millrace.console.access.NodeRights;
import io.millrace.security.Caller;
import io.millrace.server.NodeView;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// Calls management operations as this node; pages filter the results for their users. Results are
/// by broker id, without the brokers that did not respond. Blocks; thread-safe.
public class Reports {

  public static final Caller NODE =
      NodeRights.caller(
              KafkaPrincipal.ANONYMOUS, InetAddress.getLoopbackAddress(), ApiKeys.DESCRIBE_CONFIGS)
          .node();

  private final NodeView node;

  public Reports(NodeView node) {
    this.node = node;
  }

  public Map<Integer, TrafficReport> traffic() throws InterruptedException {
    return read(BrokerReports.TRAFFIC, new NoParameters());
  }

  public Map<Integer, List<LedPartition>> partitions(List<String> topics)
      throws InterruptedException {
    return topics.isEmpty()
        ? Map.of()
        : read(BrokerReports.PARTITIONS, new BrokerReports.Topics(topics));
  }

  /// @param groups none for all
  public LagSnapshot lag(List<String> groups) throws InterruptedException {
    return await(
        node.operations().read(NODE, LagSnapshot.OPERATION, new LagReport.Request(groups)));
  }

  public List<SharePartitionStatus> sharePartitions() throws InterruptedException {
    return read(SharePartitionStatus.OPERATION, new SharePartitionStatus.Request(List.of()))
        .values()
        .stream()
        .flatMap(List::stream)
        .toList();
  }

  public ClusterReport<List<ShareRetention>> shareRetention(String group)
      throws InterruptedException {
    var request = new SharePartitionStatus.Request(List.of(group));
    return await(node.operations().read(NODE, ShareRetention.OPERATION, request));
  }

  /// @param positions up to which each broker's file has been read
  public ClusterReport<AuditTail> changes(Map<Integer, Long> positions)
      throws InterruptedException {
    return await(
        node.operations().read(NODE, BrokerReports.AUDIT_CHANGES, AuditTail.Request.of(positions)));
  }

  private <Q, T> Map<Integer, T> read(Operation<Q, ClusterReport<T>> operation, Q request)
      throws InterruptedException {
    return await(node.operations().read(NODE, operation, request)).brokers();
  }

  /// Waits for a management call, and throws its failure as it is.
  public static <T> T await(Future<T> call) throws InterruptedException {
    try {
      return call.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new KafkaException(e);
    }
  }
}
