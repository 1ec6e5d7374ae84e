package io.millrace.simulation.client;

import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.jspecify.annotations.Nullable;

/// A group's or a transactional id's coordinator as one client sees it: found when something is to
/// be sent, forgotten when it turns out to be another. Has a connection of its own, since a
/// JoinGroup may wait for seconds.
public final class CoordinatorLink {

  private static final int NONE = -1;

  private final ClusterClient cluster;
  private final FindCoordinatorRequest.CoordinatorType type;
  private final String key;
  private int coordinator = NONE;
  private String last = "nothing";

  public CoordinatorLink(ClusterClient cluster, String group) {
    this(cluster, FindCoordinatorRequest.CoordinatorType.GROUP, group);
  }

  /// @param key a group, or a transactional id
  public CoordinatorLink(
      ClusterClient cluster, FindCoordinatorRequest.CoordinatorType type, String key) {
    this.cluster = cluster;
    this.type = type;
    this.key = key;
  }

  /// Sends a request to the coordinator.
  ///
  /// @param onAnswer gets null where there is no coordinator, or its connection broke
  public void send(
      ApiKeys api, ApiMessage request, long timeoutNanos, Consumer<@Nullable ApiMessage> onAnswer) {
    if (coordinator != NONE) {
      sendTo(coordinator, api, request, timeoutNanos, onAnswer);
      return;
    }
    find(found -> {
      if (found) {
        sendTo(coordinator, api, request, timeoutNanos, onAnswer);
      } else {
        onAnswer.accept(null);
      }
    });
  }

  private void sendTo(
      int broker,
      ApiKeys api,
      ApiMessage request,
      long timeoutNanos,
      Consumer<@Nullable ApiMessage> onAnswer) {
    cluster
        .coordinator(broker)
        .send(
            api,
            request,
            timeoutNanos,
            answer -> {
              last = api + " to " + broker + ": " + answer;
              if (answer == null && coordinator == broker) {
                lost();
              }
              onAnswer.accept(answer);
            });
  }

  /// Whether the error says that the coordinator is elsewhere, or nowhere; it is forgotten then.
  public boolean isGone(Errors error) {
    boolean gone =
        error == Errors.NOT_COORDINATOR
            || error == Errors.COORDINATOR_NOT_AVAILABLE
            || error == Errors.REQUEST_TIMED_OUT;
    if (gone) {
      lost();
    }
    return gone || error == Errors.COORDINATOR_LOAD_IN_PROGRESS;
  }

  /// The last answer, for people.
  @Override
  public String toString() {
    return last;
  }

  private void lost() {
    coordinator = NONE;
  }

  private void find(Consumer<Boolean> then) {
    FindCoordinatorRequestData request =
        new FindCoordinatorRequestData().setKeyType(type.id()).setCoordinatorKeys(List.of(key));
    cluster.toAny(ApiKeys.FIND_COORDINATOR, request, answer -> then.accept(learn(answer)));
  }

  private boolean learn(@Nullable ApiMessage answer) {
    if (!(answer instanceof FindCoordinatorResponseData found)) {
      return false;
    }
    for (FindCoordinatorResponseData.Coordinator one : found.coordinators()) {
      last = "found: " + one;
      if (one.errorCode() == Errors.NONE.code()) {
        cluster.learnBroker(one.nodeId(), one.host(), one.port());
        coordinator = one.nodeId();
        return true;
      }
    }
    return false;
  }
}
