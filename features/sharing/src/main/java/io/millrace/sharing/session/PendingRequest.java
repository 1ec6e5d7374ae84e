package io.millrace.sharing.session;

import io.millrace.metadata.config.ShellBackoff;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.Timer;
import io.millrace.sharing.partition.Acquired;
import io.millrace.sharing.partition.ShareLoop;
import io.millrace.sharing.partition.SharePartition;
import io.millrace.sharing.session.ShareResponse.Result;
import io.millrace.sharing.window.Acknowledgement;
import io.millrace.sharing.window.FetchBudget;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/// One request of a valid session. Its response is sent when the acknowledgements are committed and
/// the fetch has records, an error or a timeout.
final class PendingRequest {
  private final ShareLoop loop;
  private final ShareSession session;
  private final ShareRequest request;
  private final Map<PartitionId, Result> results = new LinkedHashMap<>();
  private final Map<PartitionId, SharePartition> sources = new LinkedHashMap<>();
  private final Runnable waiter = this::onWake;
  private @Nullable Timer timeout;
  private boolean failed;
  private boolean overLimit;

  /// The fetch, plus the partitions whose acknowledgements are being stored.
  private int outstanding = 1;

  private boolean fetchEnded;

  PendingRequest(ShareLoop loop, ShareSession session, ShareRequest request) {
    this.loop = loop;
    this.session = session;
    this.request = request;
  }

  void start() {
    request.partitions().forEach(this::acknowledge);
    ShareRequest.Fetch fetch = request.fetch();
    if (fetch == null
        || request.closesSession()
        || fetch.maxRecords() <= 0
        || fetch.maxBytes() <= 0
        || tryFetch(fetch.maxWaitMs() <= 0)) {
      endFetch();
      return;
    }
    session.waiting = this;
    sources.values().forEach(source -> source.addWaiter(waiter));
    timeout =
        loop.scheduleTimeout(
            isOrdered() ? session.pace.waitMs(fetch.maxWaitMs(), loop.nanos()) : fetch.maxWaitMs(),
            () -> {
              session.pace.onTimeout(loop.nanos());
              tryFetch(true);
              endFetch();
            });
  }

  private void acknowledge(PartitionId id, List<Acknowledgement> batches) {
    Result result = result(id);
    if (batches.isEmpty()) {
      return;
    }
    Errors error =
        Acknowledgement.areWellFormed(batches, request.renewal())
            ? check(id, leader(id))
            : Errors.INVALID_REQUEST;
    SharePartition partition = session.group.loaded(id);
    if (error != Errors.NONE || partition == null) {
      result.acknowledgeError = error != Errors.NONE ? error : Errors.INVALID_RECORD_STATE;
      return;
    }
    outstanding++;
    partition.acknowledge(
        session.member,
        ShellBackoff.CLIENT_ID.equals(request.origin().context().clientId())
            ? batches.stream().map(Acknowledgement::fromShell).toList()
            : batches,
        outcome -> {
          result.acknowledgeError = outcome;
          completePart();
        });
  }

  private void onWake() {
    if (!fetchEnded && tryFetch(false)) {
      endFetch();
    }
  }

  /// Returns whether the fetch is complete.
  private boolean tryFetch(boolean lastAttempt) {
    ShareRequest.Fetch fetch = Invariant.present(request.fetch(), "fetch");
    session.partitions().forEach(this::resolve);
    if (!lastAttempt
        && !failed
        && fetch.minBytes() > 1
        && availableBytes(fetch.minBytes()) < fetch.minBytes()) {
      return false;
    }
    int maxRecords = isOrdered() ? session.pace.maxRecords(fetch.maxRecords()) : fetch.maxRecords();
    FetchBudget budget =
        new FetchBudget(session.member, maxRecords, fetch.maxBytes(), fetch.strict());
    sources.forEach((id, source) -> {
      if (!budget.isExhausted()) {
        acquire(id, source, budget);
      }
    });
    session.pace.onAcquired(budget.taken());
    return lastAttempt || failed || budget.isUsed() || (sources.isEmpty() && !overLimit);
  }

  private boolean isOrdered() {
    return session.group.settings().queue().ordered();
  }

  private long availableBytes(int enough) {
    return sources.values().stream().mapToLong(source -> source.availableBytes(enough)).sum();
  }

  /// Runs at each attempt, because leadership and ACLs may change while a fetch waits.
  private void resolve(PartitionId id) {
    Partition leader = leader(id);
    Errors error = check(id, leader);
    SharePartition known = sources.get(id);
    if (known != null) {
      if (error == Errors.NONE && !known.isClosed()) {
        return;
      }
      sources.remove(id);
      known.removeWaiter(waiter);
      if (error == Errors.NONE && known.closeReason() != Errors.FENCED_STATE_EPOCH) {
        error = known.closeReason();
      }
    }
    if (leader == null || error != Errors.NONE) {
      // As in Kafka, a partition that is refused from the start does not end the wait for the
      // others. Consumers repeat it without a pause.
      result(id).fetchError = error;
      failed |= known != null;
      return;
    }
    SharePartition source = session.attach(id, leader);
    if (source == null) {
      overLimit = true;
      return;
    }
    sources.put(id, source);
    if (results.get(id) instanceof Result refused) {
      refused.fetchError = Errors.NONE;
    }
    if (timeout != null) {
      source.addWaiter(waiter);
    }
  }

  private void acquire(PartitionId id, SharePartition source, FetchBudget budget) {
    Acquired acquired = new Acquired();
    Errors error = source.acquire(budget, acquired);
    if (error != Errors.NONE) {
      fail(id, error);
    } else if (!acquired.ranges().isEmpty()) {
      result(id).acquired = acquired;
      session.rotate(id);
    }
  }

  private @Nullable Partition leader(PartitionId id) {
    return loop.context().leader(id.topicId(), id.index());
  }

  private Errors check(PartitionId id, @Nullable Partition leader) {
    TopicImage topic = loop.context().image().get().topics().getTopic(id.topicId());
    if (topic == null) {
      return Errors.UNKNOWN_TOPIC_ID;
    }
    if (!request.mayRead().test(topic.name())) {
      return Errors.TOPIC_AUTHORIZATION_FAILED;
    }
    if (leader != null) {
      return Errors.NONE;
    }
    return topic.partitions().containsKey(id.index())
        ? Errors.NOT_LEADER_OR_FOLLOWER
        : Errors.UNKNOWN_TOPIC_OR_PARTITION;
  }

  private void fail(PartitionId id, Errors error) {
    result(id).fetchError = error;
    failed = true;
  }

  private Result result(PartitionId id) {
    return results.computeIfAbsent(id, _ -> new Result());
  }

  /// Stops waiting for records.
  void endFetch() {
    fetchEnded = true;
    if (timeout != null) {
      timeout.cancel();
      session.waiting = null;
      sources.values().forEach(source -> source.removeWaiter(waiter));
    }
    completePart();
  }

  private void completePart() {
    if (--outstanding > 0) {
      return;
    }
    results.forEach((id, result) -> {
      SharePartition source = sources.get(id);
      if (result.acquired != null && source != null && source.isClosed()) {
        // The locks were lost while the acknowledgements were being stored.
        result.acquired.records().release();
        result.acquired = null;
      }
    });
    if (overLimit && sources.isEmpty() && !request.hasAcknowledgements()) {
      request.fail(Errors.SHARE_SESSION_LIMIT_REACHED);
    } else {
      request
          .respond()
          .accept(new ShareResponse(Errors.NONE, session.group.settings().lockMs(), results));
    }
  }
}
