package io.millrace.toolkit.load.client;

import io.millrace.toolkit.load.client.Leaders.Broker;
import io.millrace.toolkit.load.wire.Responses;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/// Asks one broker for the leaders, at the start and after a client of the loop has met an error or
/// a delay. Every broker is asked, as by a fleet of separate clients, so one that hangs or has old
/// metadata delays nothing. The back-off between requests grows while the leaders stay the same.
final class MetadataConnection extends Connection {
  private short version;
  private boolean isStale;
  private long changesSeen;
  private int equivalentResponses;

  MetadataConnection(LoadLoop loop, Broker broker) {
    super(loop, broker);
    requestRefresh();
  }

  void requestRefresh() {
    isStale = true;
    loop.wake(this);
  }

  @Override
  boolean isNeeded() {
    return isStale;
  }

  /// The load does not wait for it.
  @Override
  boolean isReady() {
    return true;
  }

  @Override
  void onVersions(ApiVersionsResponseData versions) {
    version = loop.requests.version(ApiKeys.METADATA, versions);
  }

  @Override
  void writeRequests(ByteBuffer out) {
    if (isStale && inFlight() == 0) {
      isStale = false;
      var request =
          new MetadataRequestData()
              .setTopics(List.of(new MetadataRequestTopic().setName(loop.leaders.topic)))
              .setAllowAutoTopicCreation(false);
      loop.requests.other(out, version, nextCorrelationId(), request);
    }
  }

  @Override
  void onResponse(ByteBuffer in) {
    var response = Responses.other(in, version, new MetadataResponseData());
    loop.leaders.onMetadata(response);
    equivalentResponses = loop.leaders.changes() == changesSeen ? equivalentResponses + 1 : 0;
    changesSeen = loop.leaders.changes();
    isStale |= loop.leaders.leaderless() > 0;
    loop.pause(this, loop.backoffs.retryNanos(Math.max(0, equivalentResponses - 1)));
    onThrottle(response.throttleTimeMs());
  }

  /// A stopped broker that no client needs is no problem of the load, and no reason to ask again.
  @Override
  void onProblem(Object problem) {}

  @Override
  void onOverdue() {}

  @Override
  void onClosed() {
    isStale = false;
  }

  @Override
  boolean hasMoved() {
    return false;
  }
}
