package io.millrace.sharing.session;

import io.millrace.network.request.Request;
import io.millrace.sharing.window.Acknowledgement;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareRequestMetadata;
import org.jspecify.annotations.Nullable;

/// A ShareFetch or ShareAcknowledge request whose caller may read the group.
///
/// @param renewal whether the acknowledgements may renew locks
/// @param partitions the named partitions with their acknowledgements, if any
/// @param fetch null for ShareAcknowledge
/// @param mayRead authorizes a topic
/// @param respond called exactly once, on the group's loop
public record ShareRequest(
    Request origin,
    String group,
    String member,
    int epoch,
    boolean renewal,
    Map<PartitionId, List<Acknowledgement>> partitions,
    @Nullable Fetch fetch,
    Predicate<String> mayRead,
    Consumer<ShareResponse> respond) {

  /// @param strict whether `maxRecords` also applies within a batch
  public record Fetch(
      int maxWaitMs,
      int minBytes,
      int maxBytes,
      int maxRecords,
      boolean strict,
      List<PartitionId> forgotten) {}

  boolean opensSession() {
    return epoch == ShareRequestMetadata.INITIAL_EPOCH;
  }

  boolean closesSession() {
    return epoch == ShareRequestMetadata.FINAL_EPOCH;
  }

  boolean hasAcknowledgements() {
    return partitions.values().stream().anyMatch(batches -> !batches.isEmpty());
  }

  void fail(Errors error) {
    respond.accept(new ShareResponse(error, 0, Map.of()));
  }
}
