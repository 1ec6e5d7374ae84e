package io.millrace.console.cluster;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.report.ClientReport;
import io.millrace.admin.report.ClientUsage;
import io.millrace.console.call.Call;
import io.millrace.console.call.CallHandler;
import io.millrace.console.call.Coverage;
import io.millrace.console.report.Reports;
import io.millrace.server.NodeView;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/// `GET clients`: the applications, as in `millrace client list`.
public record ClientsCall(NodeView node) implements CallHandler {
  record Clients(
      List<ClientUsage> rows, boolean truncated, Set<Integer> missingBrokers, Coverage coverage) {}

  @Override
  public void handle(Call call) throws CallFailure, IOException, InterruptedException {
    call.visitor().require(AclOperation.DESCRIBE, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    try {
      var request = new ClientReport.Request(call.parameter("sort"), call.parameter("q"));
      var brokers =
          Reports.await(node.operations().read(Reports.NODE, ClientReport.OPERATION, request));
      ClientReport report = ClientReport.merge(brokers, request.sort());
      call.answer(
          new Clients(
              report.applications(),
              report.truncated(),
              brokers.unavailable().keySet(),
              Coverage.without(brokers.unavailable().keySet())
                  .and(
                      Coverage.cut("Only the first applications are listed.")
                          .when(report.truncated()))
                  .and(
                      Coverage.filtered("Only matches of the filter are listed.")
                          .when(call.parameter("q") instanceof String q && !q.isEmpty()))));
    } catch (InvalidRequestException e) {
      throw CallFailure.badRequest(String.valueOf(e.getMessage()));
    }
  }
}
