package io.millrace.metadata.raft;

import io.millrace.peer.PeerFailure;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.kafka.common.message.BeginQuorumEpochResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.VoteResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// The current reason why each controller address cannot be used. Kafka's Raft client sees only
/// error codes. Thread-safe.
final class ControllerFailures {

  private final Map<String, String> reasons = new ConcurrentSkipListMap<>();

  void onFailure(String address, PeerFailure failure) {
    if (failure.kind() == PeerFailure.Kind.TIMED_OUT) {
      // A request may time out before its connection fails with a more specific reason.
      reasons.putIfAbsent(address, failure.reason());
    } else {
      reasons.put(address, failure.reason());
    }
  }

  /// Returns false if the controller's authorizer rejected the request.
  boolean onResponse(String address, ApiMessage response) {
    short error = errorCode(response);
    // NOT_CONTROLLER is the response of a controller that has not loaded the ACLs.
    if (error == Errors.CLUSTER_AUTHORIZATION_FAILED.code()
        || error == Errors.NOT_CONTROLLER.code()) {
      reasons.put(address, "this node is not authorized; add its principal to super.users there");
      return false;
    }
    if (error == Errors.NONE.code()) {
      reasons.remove(address);
    } else {
      reasons.put(address, Errors.forCode(error).name());
    }
    return true;
  }

  private static short errorCode(ApiMessage response) {
    if (response instanceof FetchResponseData fetch) {
      return fetch.errorCode();
    }
    if (response instanceof BeginQuorumEpochResponseData begin) {
      return begin.errorCode();
    }
    return response instanceof VoteResponseData vote ? vote.errorCode() : Errors.NONE.code();
  }

  /// One sentence for each failed address, to be appended to a log line.
  String describe() {
    StringBuilder text = new StringBuilder();
    reasons.forEach((address, reason) ->
        text.append(". Controller ").append(address).append(": ").append(reason));
    return text.toString();
  }
}
