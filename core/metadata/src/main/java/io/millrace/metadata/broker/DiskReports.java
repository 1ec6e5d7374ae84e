package io.millrace.metadata.broker;

import io.millrace.metadata.controller.DiskSurveys;
import java.util.function.Consumer;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerHeartbeatResponseData;
import org.jspecify.annotations.Nullable;

/// A broker's side of [DiskSurveys]. Heartbeats repeat a report while the controller asks for it.
/// Confined to the loop of the [BrokerLifecycle].
final class DiskReports {
  private Consumer<DiskSurveys.Request> listener = _ -> {};
  private DiskSurveys.@Nullable Request asked;
  private DiskSurveys.@Nullable Report report;

  void listen(Consumer<DiskSurveys.Request> onRequest) {
    listener = onRequest;
  }

  void onResponse(BrokerHeartbeatResponseData response) {
    DiskSurveys.Request request = DiskSurveys.Request.in(response);
    if (request == null || !request.equals(asked)) {
      asked = request;
      report = null;
      if (request != null) {
        listener.accept(request);
      }
    }
  }

  void onReport(DiskSurveys.Report collected) {
    if (asked != null && asked.id() == collected.id()) {
      report = collected;
    }
  }

  void attach(BrokerHeartbeatRequestData request) {
    if (report != null) {
      report.attach(request);
    }
  }
}
