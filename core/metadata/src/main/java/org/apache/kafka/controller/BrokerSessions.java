package org.apache.kafka.controller;

import java.util.function.Predicate;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.metadata.BrokerRegistration;

/// Reaches the controller's record of when it last heard of a broker, which is package-private.
public final class BrokerSessions {

  private BrokerSessions() {}

  /// Ends the session of a broker's former process, if `isReplaced` accepts its registration. That
  /// happens in the controller's queue, before what the caller puts there next. Any thread.
  public static void endFormerProcess(
      QuorumController controller,
      BrokerRegistrationRequestData request,
      Predicate<BrokerRegistration> isReplaced,
      Time time,
      long sessionTimeoutNanos) {
    controller.appendControlEvent(
        "endFormerProcess",
        () -> {
          BrokerRegistration former = controller.clusterControl().registration(request.brokerId());
          if (former != null
              && !former.incarnationId().equals(request.incarnationId())
              && isReplaced.test(former)) {
            lastHeard(controller, former.id(), former.epoch(), time, 2 * sessionTimeoutNanos);
          }
        });
  }

  /// Makes the active controller treat an incarnation as silent for so long already: longer than
  /// the session timeout where it is known to be dead, so that its successor may register at once.
  /// Any thread: the contact times are a concurrent map of their own.
  ///
  /// @return whether this controller is active; otherwise nothing has been done
  public static boolean lastHeard(
      QuorumController controller, int brokerId, long brokerEpoch, Time time, long nanosAgo) {
    if (!controller.isActive()) {
      return false;
    }
    BrokerHeartbeatManager sessions;
    try {
      sessions = controller.clusterControl().heartbeatManager();
    } catch (RuntimeException e) {
      // It has just been deposed.
      return false;
    }
    sessions
        .tracker()
        .updateContactTime(
            new BrokerIdAndEpoch(brokerId, brokerEpoch), time.nanoseconds() - nanosAgo);
    return true;
  }
}
