package io.millrace.metadata.controller;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.metadata.BrokerRegistration;

/// Keeps a broker eligible to lead (KIP-966) when it is killed after its registration, before it
/// has stored the new epoch. Its next process presents the epoch before that one. If the
/// registration in between was clean and never unfenced, the broker has promised nothing since.
///
/// The evidence is in the active controller's memory. Without it, the start counts as unclean.
final class InterruptedStarts {
  private record Start(Uuid incarnation, long presentedEpoch, int controllerEpoch) {}

  /// By broker id, a clean registration that has not asked to be unfenced.
  private final Map<Integer, Start> starts = new ConcurrentHashMap<>();

  /// Updates the previous epoch in a new process's request. Runs in the controller's queue, before
  /// that request.
  void onRegistration(
      BrokerRegistrationRequestData request, BrokerRegistration former, int controllerEpoch) {
    long presented = request.previousBrokerEpoch();
    if (former.fenced()
        && new Start(former.incarnationId(), presented, controllerEpoch)
            .equals(starts.get(former.id()))) {
      request.setPreviousBrokerEpoch(former.epoch());
    }
    if (request.previousBrokerEpoch() == former.epoch()) {
      starts.put(former.id(), new Start(request.incarnationId(), presented, controllerEpoch));
    }
  }

  /// Any thread.
  void onUnfenceRequest(int brokerId) {
    starts.remove(brokerId);
  }
}
