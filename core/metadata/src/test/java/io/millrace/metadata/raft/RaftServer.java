package io.millrace.metadata.raft;

import io.millrace.peer.FakePeer;
import java.nio.ByteBuffer;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestHeader;

/// A controller listener that knows ApiVersions and hands everything else to raft.
final class RaftServer extends FakePeer {

  private final RaftHost raft;
  private final UnaryOperator<ApiMessage> answers;

  /// @param answers what becomes of raft's answers on their way out
  RaftServer(RaftHost raft, UnaryOperator<ApiMessage> answers) {
    this.raft = raft;
    this.answers = answers;
  }

  @Override
  protected void handle(ByteBuffer bytes) {
    RequestHeader header = RequestHeader.parse(bytes);
    ApiMessage request = ApiMessageType.fromApiKey(header.apiKey().id).newRequest();
    request.read(new ByteBufferAccessor(bytes), header.apiVersion());
    if (header.apiKey() == ApiKeys.API_VERSIONS) {
      respond(header, versions());
      return;
    }
    raft.handle(
        ListenerName.normalised("CONTROLLER"),
        header.data(),
        request,
        response -> respond(header, answers.apply(response)));
  }

  private static ApiVersionsResponseData versions() {
    ApiVersionsResponseData versions = new ApiVersionsResponseData();
    for (ApiKeys api : ApiKeys.controllerApis()) {
      versions
          .apiKeys()
          .add(
              new ApiVersionsResponseData.ApiVersion()
                  .setApiKey(api.id)
                  .setMinVersion(api.oldestVersion())
                  .setMaxVersion(api.latestVersion()));
    }
    return versions;
  }

  private void respond(RequestHeader header, ApiMessage response) {
    ByteBuffer frame = encode(header, response);
    loop().execute(() -> sendFrame(frame));
  }
}
