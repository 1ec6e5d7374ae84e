package io.millrace.peer;

import org.apache.kafka.common.protocol.ApiKeys;

/// A request that a [PeerConnection] can send, in the latest version that both nodes support.
public sealed interface OutgoingRequest permits PeerRequest, EncodedRequest {

  ApiKeys api();

  short oldestVersion();

  short latestVersion();
}
