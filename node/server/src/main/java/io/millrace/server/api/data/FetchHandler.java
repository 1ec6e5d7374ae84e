package io.millrace.server.api.data;

import io.millrace.network.limits.HeapShares;
import io.millrace.network.request.connection.Progress;
import io.millrace.network.request.connection.RequestChannel;
import io.millrace.network.request.connection.WireHandler;
import io.millrace.network.request.connection.WireHeader;
import io.millrace.network.request.message.Traffic;
import io.millrace.network.request.wire.MalformedRequestException;
import io.millrace.network.request.wire.WireReader;
import io.millrace.replication.session.FetchSessions;
import io.millrace.security.Authorization;
import java.util.function.IntSupplier;
import org.apache.kafka.common.acl.AclOperation;

/// Fetch, versions 4 to 18, with incremental sessions (KIP-227) and long polling: records leave as
/// slices of the log's files, never touched here.
public final class FetchHandler implements WireHandler {

  private final ClusterTopics topics;
  private final Authorization authorization;
  private final FetchSessions sessions;
  private final IntSupplier maxFetchBytes;

  private final long maxRequestBytes = HeapShares.requestBytes();

  /// About twice the replicas that a broker with this heap accepts.
  private final long maxPartitions = FetchSessions.partitionsIn(maxRequestBytes);

  /// @param maxFetchBytes `fetch.max.bytes` of the broker
  public FetchHandler(
      ClusterTopics topics,
      Authorization authorization,
      FetchSessions sessions,
      IntSupplier maxFetchBytes) {
    this.topics = topics;
    this.authorization = authorization;
    this.sessions = sessions;
    this.maxFetchBytes = maxFetchBytes;
  }

  @Override
  public Progress handle(RequestChannel connection, WireHeader header, WireReader in) {
    DelayedFetch fetch = fetchOf(connection);
    FetchRequest request = fetch.request();
    if (fetch.isOpening()) {
      request.resume(in);
      return fetch.continueOpening();
    }
    if (request.hasMoreSlices()) {
      request.resume(in);
    } else if (in.remaining() > maxRequestBytes) {
      throw new MalformedRequestException(
          "FETCH is refused: the heap allows %d bytes per request".formatted(maxRequestBytes));
    } else {
      request.read(in, header.version());
    }
    if (request.partitionCount() > maxPartitions) {
      throw new MalformedRequestException(
          "FETCH is refused: it names %d partitions, and the heap allows %d per request"
              .formatted(request.partitionCount(), maxPartitions));
    }
    if (!request.isValidated()) {
      return Progress.YIELD;
    }
    request.maxBytes = Math.min(request.maxBytes, maxFetchBytes.getAsInt());
    if (request.fromFollower()) {
      request.mayFollow =
          authorization.allowsOnCluster(header.caller(), AclOperation.CLUSTER_ACTION);
      header.markFollowerFetch(request.mayFollow);
      if (request.mayFollow) {
        connection.onTraffic(Traffic.EXEMPT);
      }
      if (request.mayFollow && topics.regionLinks().isActive()) {
        boolean heartbeat =
            request.sessionId() == 0 && !request.hasPartitions() && request.framesPosition < 0;
        topics.regionLinks().onFetch(request.replicaId(), heartbeat);
      }
      if (request.framesPosition >= 0) {
        frames(connection, request).onRequest(header, request, in.bytes());
        return Progress.DONE;
      }
    } else {
      // What is more than a quota's whole window would be withheld again and again.
      request.maxBytes = Math.min(request.maxBytes, connection.maxFetchBytes());
    }
    request.minBytes = Math.min(request.minBytes, request.maxBytes);
    request.authorizationVersion = authorization.version();
    request.replicaChoice = request.leaderOnly() ? null : topics.replicaChoice(request.rackId);
    return fetch.start(header);
  }

  private DelayedFetch fetchOf(RequestChannel connection) {
    ConnectionData data = ConnectionData.of(connection);
    if (data.fetch == null) {
      data.fetch = new DelayedFetch(connection, sessions, topics, authorization);
    }
    return data.fetch;
  }

  private FrameResponder frames(RequestChannel connection, FetchRequest request) {
    ConnectionData data = ConnectionData.of(connection);
    if (data.frames == null) {
      data.frames =
          new FrameResponder(connection, request, topics, authorization, sessions.clock());
    }
    return data.frames;
  }
}
