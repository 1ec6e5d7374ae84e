package io.millrace.server.api.controller;

import io.millrace.network.request.connection.ApiTable;
import io.millrace.security.Authorization;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.ApiKeys;

/// Fills the table of controller listeners with what the active controller decides.
public final class ControllerApis {

  private ControllerApis() {}

  /// @param committedOffset the last offset of the metadata log that is known to be committed
  public static void addTo(
      ApiTable.Builder apis,
      ControllerCalls calls,
      Authorization authorization,
      LongSupplier committedOffset) {
    ControllerHandler handler = new ControllerHandler(calls);
    calls.apis().forEach(api -> apis.serve(api, handler));
    apis.serve(ApiKeys.ENVELOPE, new EnvelopeHandler(calls, authorization, committedOffset));
  }
}
