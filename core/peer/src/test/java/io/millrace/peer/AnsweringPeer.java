package io.millrace.peer;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.BrokerHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.RequestHeader;

/// The other end of a [PeerConnection]: greets, keeps what else it is asked, and answers when told.
final class AnsweringPeer extends FakePeer {

  final List<RequestHeader> asked = new ArrayList<>();
  private final ApiKeys[] moreApis;

  /// @param moreApis supported in addition to BrokerHeartbeat
  AnsweringPeer(ApiKeys... moreApis) {
    this.moreApis = moreApis;
  }

  @Override
  protected void handle(ByteBuffer request) {
    RequestHeader header = RequestHeader.parse(request);
    if (header.apiKey() == ApiKeys.API_VERSIONS) {
      answer(header, versions());
    } else {
      asked.add(header);
    }
  }

  private ApiVersionsResponseData versions() {
    ApiVersionsResponseData versions = new ApiVersionsResponseData();
    versions
        .apiKeys()
        .add(
            new ApiVersionsResponseData.ApiVersion()
                .setApiKey(ApiKeys.BROKER_HEARTBEAT.id)
                .setMinVersion((short) 0)
                .setMaxVersion((short) 1));
    versions
        .apiKeys()
        .add(new ApiVersionsResponseData.ApiVersion().setApiKey(ApiKeys.API_VERSIONS.id));
    for (ApiKeys api : moreApis) {
      versions.apiKeys().add(ApiVersionsResponse.toApiVersion(api));
    }
    return versions;
  }

  /// Answers the first that waits.
  void answerNext(boolean fenced) {
    answer(asked.removeFirst(), new BrokerHeartbeatResponseData().setIsFenced(fenced));
  }
}
