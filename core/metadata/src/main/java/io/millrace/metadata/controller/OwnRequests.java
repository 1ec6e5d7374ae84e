package io.millrace.metadata.controller;

import java.util.OptionalLong;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.controller.ControllerRequestContext;

/// What this node asks of the controller in its own process. No client is behind such a request,
/// and no right is needed for it.
final class OwnRequests {

  private OwnRequests() {}

  /// @param deadlineNanos when the controller gives the request up, if ever
  static ControllerRequestContext context(RequestHeaderData header, OptionalLong deadlineNanos) {
    return new ControllerRequestContext(header, KafkaPrincipal.ANONYMOUS, deadlineNanos);
  }
}
