package io.millrace.tiering.restore;

import io.millrace.tiering.host.TierLane;
import io.millrace.tiering.store.SegmentStore.Done;
import io.millrace.tiering.store.objects.ProbeObjects;
import io.millrace.tiering.store.transfer.Call;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Finds out whether another running cluster has some topics. Clusters may share nothing but the
/// store, so a request is an object that brokers with tiered replicas poll. Unlike a heartbeat,
/// this compares no clocks and writes nothing in normal operation.
public final class OwnerProbe {
  private static final long POLL_MS = 3_000;
  private static final long RESPONSE_CHECK_MS = 1_000;

  /// Covers two polls.
  private static final int RESPONSE_CHECKS = 8;

  /// How long a probe without a response takes.
  private static final Duration DURATION = Duration.ofMillis(RESPONSE_CHECKS * RESPONSE_CHECK_MS);

  private final ProbeObjects objects;
  private final TierLane lane;
  private volatile long answeredNonce = -1;

  public OwnerProbe(ProbeObjects objects, TierLane lane) {
    this.objects = objects;
    this.lane = lane;
  }

  /// Responds to requests until the lane is closed.
  ///
  /// @param topicIds of the tiered replicas on this broker
  /// @param onRequest gets the topic ids of each request, on the lane
  public void serve(
      String clusterId, Supplier<Set<String>> topicIds, Consumer<Set<String>> onRequest) {
    lane.after(
        POLL_MS,
        () -> {
          Set<String> own = topicIds.get();
          Call<Done> poll = own.isEmpty() ? Call.of(Done.DONE) : respond(clusterId, own, onRequest);
          Runnable again = () -> serve(clusterId, topicIds, onRequest);
          // The leaders report a failing store.
          poll.start(lane.then(_ -> again.run(), _ -> again.run()));
        });
  }

  private Call<Done> respond(String clusterId, Set<String> own, Consumer<Set<String>> onRequest) {
    return objects
        .readRequest()
        .flatMap(found ->
            found
                .filter(request ->
                    request.nonce() != answeredNonce
                        && !Collections.disjoint(own, request.topicIds()))
                .map(request ->
                    objects
                        .writeMarker(request.nonce(), clusterId)
                        .map(done -> {
                          answeredNonce = request.nonce();
                          lane.execute(() -> onRequest.accept(new HashSet<>(request.topicIds())));
                          return done;
                        }))
                .orElse(Call.of(Done.DONE)));
  }

  /// Keeps a request in the store until all brokers have polled it. They then read their owner
  /// records, which an idle leader would do only minutes later.
  public Call<String> announceTakeover(List<String> topicIds) {
    var request = new ProbeObjects.Request(objects.newNonce(), topicIds);
    Call<String> withdrawal =
        then -> lane.after(DURATION.toMillis(), () -> withdraw(request).start(then));
    return objects.writeRequest(request).flatMap(_ -> withdrawal);
  }

  /// @return the id of a running cluster that has one of the topics
  Call<Optional<String>> findOwner(List<String> topicIds) {
    var request = new ProbeObjects.Request(objects.newNonce(), topicIds);
    return objects
        .writeRequest(request)
        .flatMap(_ -> awaitResponse(request.nonce(), RESPONSE_CHECKS))
        .flatMap(owner -> withdraw(request).map(_ -> owner));
  }

  private Call<Optional<String>> awaitResponse(long nonce, int checks) {
    Call<Optional<String>> check =
        then -> lane.after(RESPONSE_CHECK_MS, () -> objects.readMarker(nonce).start(then));
    return check.flatMap(owner ->
        owner.isPresent() || checks == 1 ? Call.of(owner) : awaitResponse(nonce, checks - 1));
  }

  /// A missing response proves nothing if the request was replaced meanwhile.
  private Call<String> withdraw(ProbeObjects.Request request) {
    Call<String> replaced =
        then ->
            then.onFailed(
                new IOException(
                    "another restore is being reviewed. Repeat the command once that has ended"));
    return objects
        .readRequest()
        .flatMap(
            current -> current.equals(Optional.of(request)) ? objects.deleteRequest() : replaced)
        .flatMap(_ -> objects.deleteMarker(request.nonce()));
  }
}
