package io.millrace.peer;

import io.millrace.peer.PeerFailure.Kind;
import io.millrace.runtime.Clock;
import io.millrace.runtime.Connection;
import io.millrace.runtime.ConnectionHandler;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.ReceiveBuffer;
import io.millrace.runtime.TlsSettings;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;
import org.apache.kafka.clients.NodeApiVersions;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One socket of a [PeerConnection], with its API versions and correlation ids. It frames requests
/// and responses, and ignores all events once it has ended.
final class PeerSession implements ConnectionHandler {

  static final PeerFailure REVOKED =
      new PeerFailure(Kind.CLOSED, "the peer's certificate is revoked");

  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.metadata.peer.PeerConnection");

  private final PeerConnection owner;
  private final Clock clock;
  private final byte[] clientId;
  private final PeerTraffic traffic;
  private final boolean fastTls;
  private @Nullable NodeApiVersions versions;
  private boolean ended;
  private @Nullable Connection connection;
  private int nextCorrelationId;
  private long heardNanos;
  private @Nullable EncodedRequest lastEncoded;
  private short lastEncodedVersion;
  private Predicate<SSLSession> checkedRevocations = TlsSettings.NONE_REVOKED;

  PeerSession(
      PeerConnection owner, Clock clock, byte[] clientId, PeerTraffic traffic, boolean fastTls) {
    this.owner = owner;
    this.clock = clock;
    this.clientId = clientId;
    this.traffic = traffic;
    this.fastTls = fastTls;
  }

  long heardNanos() {
    return heardNanos;
  }

  void onVersions(ApiVersionsResponseData response) {
    versions =
        new NodeApiVersions(
            response.apiKeys(), response.supportedFeatures(), response.finalizedFeatures(), -1);
  }

  /// An [EncodedRequest] is sent again and again, and Kafka's lookup allocates.
  short usableVersion(OutgoingRequest request) {
    if (request == lastEncoded) {
      return lastEncodedVersion;
    }
    short version =
        Objects.requireNonNull(versions)
            .latestUsableVersion(request.api(), request.oldestVersion(), request.latestVersion());
    if (request instanceof EncodedRequest encoded) {
      lastEncoded = encoded;
      lastEncodedVersion = version;
    }
    return version;
  }

  /// @param body null for an [EncodedRequest]
  /// @return the correlation id
  int write(OutgoingRequest request, short version, @Nullable ApiMessage body) {
    int correlationId = nextCorrelationId;
    if (body == null) {
      var encoded = (EncodedRequest) request;
      encoded.writeBody(writeHeader(request.api(), version, encoded.bodyBytes()));
    } else {
      var sizes = new ObjectSerializationCache();
      ByteBuffer out = writeHeader(request.api(), version, body.size(sizes, version));
      body.write(new ByteBufferAccessor(out), sizes, version);
    }
    Connection socket = socket();
    socket.commit();
    socket.flush();
    return correlationId;
  }

  /// @return the room for the body
  private ByteBuffer writeHeader(ApiKeys api, short version, int bodyBytes) {
    boolean flexible = api.requestHeaderVersion(version) >= 2;
    int size = 3 * Short.BYTES + Integer.BYTES + clientId.length + (flexible ? 1 : 0) + bodyBytes;
    traffic.onRequest(4 + size);
    ByteBuffer out = socket().reserve(4 + size).putInt(size);
    out.putShort(api.id).putShort(version).putInt(nextCorrelationId++);
    out.putShort((short) clientId.length).put(clientId);
    return flexible ? out.put((byte) 0) : out;
  }

  void end() {
    ended = true;
    if (connection != null) {
      connection.close();
    }
  }

  @Override
  public boolean triesFastTls() {
    return fastTls;
  }

  private Connection socket() {
    return Invariant.present(connection, "socket to a peer");
  }

  @Override
  public void onOpen(Connection opened) {
    connection = opened;
    if (!ended) {
      owner.greet();
    } else {
      opened.close();
    }
  }

  @Override
  public int onReceive(ReceiveBuffer in) {
    heardNanos = clock.nanos();
    if (!ended && isNewlyRevoked()) {
      owner.lose(REVOKED);
    }
    while (!ended && in.readableBytes() >= 4) {
      int size = in.bytes().getInt(in.readIndex());
      if (size < 4 || size > owner.largestResponseBytes()) {
        owner.lose(new PeerFailure(Kind.MALFORMED, "a response of " + size + " bytes"));
        break;
      }
      if (in.readableBytes() < 4 + size) {
        return 4 + size;
      }
      ByteBuffer frame = in.bytes().slice(in.readIndex() + 4, size);

      try {
        if (!owner.onResponse(frame)) {

          Connection socket = socket();
          socket.setReading(false);
          socket.loop().executeAfterPoll(socket::resumeNow);
          return 4 + size;
        }
      } catch (MalformedResponseException e) {
        LOG.warn("{} sent a malformed response; reconnecting", owner.address(), e);
        owner.lose(new PeerFailure(Kind.MALFORMED, String.valueOf(e.getMessage())));
      }
      in.readIndex(in.readIndex() + 4 + size);
    }
    if (ended) {
      in.readIndex(in.writeIndex());
    }
    return 0;
  }

  /// True only once: the caller must end the session.
  @SuppressWarnings("ReferenceEquality")
  boolean isNewlyRevoked() {
    Predicate<SSLSession> revoked = owner.revoked();
    boolean changed = revoked != checkedRevocations;
    checkedRevocations = revoked;
    return changed && socket().tls() instanceof SSLSession session && revoked.test(session);
  }

  @Override
  public void onReceiveComplete() {}

  @Override
  public void onWritable() {}

  @Override
  public void onClose(@Nullable Throwable cause) {
    if (!ended && fastTls && connection != null && versions == null) {
      LOG.debug("Connecting to {} again with the configured TLS provider", owner.address(), cause);
      ended = true;
      owner.reopenWithConfiguredTls();
    } else if (!ended) {
      LOG.debug("Connection to {} ended", owner.address(), cause);
      owner.lose(
          connection == null
              ? PeerFailure.whileConnecting(cause)
              : new PeerFailure(
                  Kind.CLOSED,
                  cause != null
                      ? String.valueOf(cause)
                      : !owner.isConnected()
                          ? "closed during the handshake; check the listener's security protocol"
                          : "closed"));
    }
  }
}
