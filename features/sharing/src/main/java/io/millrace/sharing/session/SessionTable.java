package io.millrace.sharing.session;

import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.budget.Charge;
import io.millrace.sharing.ShareLimits;
import io.millrace.sharing.partition.ShareLoop;
import io.millrace.sharing.partition.SharePartition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareRequestMetadata;
import org.jspecify.annotations.Nullable;

/// Opens, validates and closes the share sessions of the groups on one loop.
final class SessionTable {
  private static final int MAX_REFUSAL_DELAY_MS = 5_000;

  private final ShareLoop loop;
  private final ShareLimits limits;
  private final Map<String, LocalGroup> groups = new LinkedHashMap<>();
  private final Map<String, List<ShareSession>> byConnection = new LinkedHashMap<>();
  private boolean closed;

  SessionTable(ShareLoop loop) {
    this.loop = loop;
    this.limits = loop.context().limits();
  }

  /// Any thread. All other methods run in such a step.
  void post(Runnable step) {
    loop.mailbox().post(step);
  }

  void handle(ShareRequest request) {
    LocalGroup group = groups.get(request.group());
    ShareSession existing = group == null ? null : group.sessions.get(request.member());
    Errors error = validate(request, existing);
    if (error != Errors.NONE) {
      request.fail(error);
      return;
    }
    ShareSession session = existing == null ? tryCreate(request) : existing;
    if (session == null) {
      refuse(request);
      return;
    }
    session.endWait();
    if (!update(session, request)) {
      close(session, true);
      refuse(request);
      return;
    }
    new PendingRequest(loop, session, request).start();
    if (request.closesSession()) {
      close(session, false);
    }
  }

  private Errors validate(ShareRequest request, @Nullable ShareSession session) {
    if (session != null && !session.principal.equals(request.origin().principal())) {
      return Errors.GROUP_AUTHORIZATION_FAILED;
    }
    if (request.opensSession() && !closed) {
      if (request.fetch() == null) {
        return Errors.INVALID_SHARE_SESSION_EPOCH;
      }
      return request.hasAcknowledgements() ? Errors.INVALID_REQUEST : Errors.NONE;
    }
    if (session == null) {
      return Errors.SHARE_SESSION_NOT_FOUND;
    }
    return request.closesSession() || request.epoch() == session.nextEpoch
        ? Errors.NONE
        : Errors.INVALID_SHARE_SESSION_EPOCH;
  }

  /// Clients retry at once, so the response is delayed.
  private void refuse(ShareRequest request) {
    int waitMs = Invariant.present(request.fetch(), "fetch").maxWaitMs();
    loop.scheduleMs(
        Math.clamp(waitMs, 0, MAX_REFUSAL_DELAY_MS),
        () -> request.fail(Errors.SHARE_SESSION_LIMIT_REACHED));
  }

  private @Nullable ShareSession tryCreate(ShareRequest request) {
    Charge charge = limits.sessionPartitions().open(request.origin().application());
    if (!limits.tryOpenSession(charge)) {
      charge.close();
      return null;
    }
    LocalGroup group =
        groups.computeIfAbsent(
            request.group(), id -> new LocalGroup(loop, id, () -> groups.remove(id)));
    ShareSession session =
        new ShareSession(group, request.member(), request.origin().principal(), charge);
    group.sessions.put(session.member, session);
    return session;
  }

  /// Returns false if the session would have too many partitions.
  private boolean update(ShareSession session, ShareRequest request) {
    if (request.opensSession()) {
      // The close of the member's previous connection must not end this session.
      unbind(session);
      session.connection = request.origin().context().connectionId();
      byConnection.computeIfAbsent(session.connection, _ -> new ArrayList<>(1)).add(session);
      session.partitions().forEach(session::remove);
    }
    session.nextEpoch = ShareRequestMetadata.nextEpoch(request.epoch());
    ShareRequest.Fetch fetch = request.fetch();
    if (fetch != null && !request.closesSession()) {
      for (PartitionId id : request.partitions().keySet()) {
        if (!session.add(id)) {
          return false;
        }
      }
      fetch.forgotten().forEach(session::remove);
    }
    return true;
  }

  private void unbind(ShareSession session) {
    List<ShareSession> sessions = byConnection.get(session.connection);
    if (sessions != null && sessions.remove(session) && sessions.isEmpty()) {
      byConnection.remove(session.connection);
    }
  }

  void onDisconnect(String connection) {
    List.copyOf(byConnection.getOrDefault(connection, List.of())).forEach(it -> close(it, true));
  }

  /// @param lost false if the member has asked for it, and so has stopped processing its records
  private void close(ShareSession session, boolean lost) {
    session.endWait();
    unbind(session);
    session.partitions().forEach(session::remove);
    session.group.sessions.remove(session.member);
    limits.sessions().decrementAndGet();
    session.charge.close();
    session.group.partitions().forEach(partition -> partition.releaseAll(session.member, lost));
    session.group.removeIfEmpty();
  }

  void refreshSettings() {
    List.copyOf(groups.values()).forEach(LocalGroup::refreshSettings);
  }

  void verify(String id) {
    if (groups.get(id) instanceof LocalGroup group) {
      group.partitions().forEach(SharePartition::verify);
    }
  }

  List<SharePartitionStatus> status() {
    return partitions().stream().flatMap(partition -> partition.status().stream()).toList();
  }

  private List<SharePartition> partitions() {
    return groups.values().stream().flatMap(group -> group.partitions().stream()).toList();
  }

  /// Partitions close first, so that a broker's shutdown does not count as a failed delivery.
  void shutDown() {
    closed = true;
    byConnection.values().forEach(sessions -> sessions.forEach(ShareSession::endWait));
    partitions().forEach(partition -> partition.close(Errors.NOT_LEADER_OR_FOLLOWER));
    List.copyOf(byConnection.keySet()).forEach(this::onDisconnect);
    loop.close();
  }
}
