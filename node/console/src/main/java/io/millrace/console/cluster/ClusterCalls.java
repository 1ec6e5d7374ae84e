package io.millrace.console.cluster;

import io.millrace.admin.client.ClusterClients;
import io.millrace.console.call.Routes;
import io.millrace.console.figures.Cluster;
import io.millrace.console.figures.PartitionWatch;
import io.millrace.console.group.GroupCalls;
import io.millrace.console.records.RecordCalls;
import io.millrace.console.report.Reports;
import io.millrace.server.NodeView;

/// All calls about the cluster.
public final class ClusterCalls {

  private ClusterCalls() {}

  public static void addTo(
      Routes routes,
      NodeView node,
      ClusterClients clients,
      Reports reports,
      Cluster cluster,
      GroupCalls groups,
      RecordCalls records,
      Today today) {

    BrokerRows brokers = new BrokerRows(node, cluster);
    brokers.addTo(routes);
    SettingsCall settings = new SettingsCall(node, clients);
    new TopicCalls(node, cluster, new PartitionWatch(reports), groups, records).addTo(routes);
    routes
        .get("overview", new Overview(node, cluster, brokers, groups, today))
        .get("topic/settings", settings::topic)
        .get("broker/settings", settings::broker)
        .get("find", new FindCall(node, cluster, groups));
  }
}
