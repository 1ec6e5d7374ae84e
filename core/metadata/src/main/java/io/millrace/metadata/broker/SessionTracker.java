package io.millrace.metadata.broker;

import io.millrace.metadata.controller.ControllerChannel;
import io.millrace.metadata.controller.ControllerReply;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import java.util.function.Consumer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.message.BrokerHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.raft.KRaftConfigs;

/// Observes a broker's heartbeats, and renews a [Lease] that expires before its session can. The
/// period starts when a heartbeat is sent, and the controller's session when it arrives.
public final class SessionTracker implements ControllerChannel {

  private final ControllerChannel controller;
  private final Clock clock;
  private final Lease lease;

  public SessionTracker(ControllerChannel controller, Clock clock, AbstractConfig config) {
    this.controller = controller;
    this.clock = clock;
    long intervalMs = config.getInt(KRaftConfigs.BROKER_HEARTBEAT_INTERVAL_MS_CONFIG);
    long sessionMs = config.getInt(KRaftConfigs.BROKER_SESSION_TIMEOUT_MS_CONFIG);
    // Half of the slack is for a late response. In the other half, followers copy the last records.
    this.lease = new Lease((intervalMs + sessionMs) / 2 * 1_000_000);
  }

  public Lease lease() {
    return lease;
  }

  @Override
  public void send(
      ApiMessage request, short version, EventLoop replyLoop, Consumer<ControllerReply> onReply) {
    long sentNanos = clock.nanos();
    controller.send(
        request,
        version,
        replyLoop,
        reply -> {
          if (reply instanceof ControllerReply.Answered(BrokerHeartbeatResponseData response)
              && response.errorCode() == Errors.NONE.code()
              && !response.isFenced()) {
            lease.renew(sentNanos, clock.nanos());
          }
          onReply.accept(reply);
        });
  }
}
