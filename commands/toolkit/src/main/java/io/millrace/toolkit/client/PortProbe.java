package io.millrace.toolkit.client;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Sockets;
import io.millrace.toolkit.TerminalText;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.requests.SaslHandshakeResponse;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Finds out whether a port speaks another protocol than a client's `security.protocol`. Kafka's
/// clients would retry until they time out, or read the foreign bytes as the size of a huge
/// response.
///
/// Only a response counts as evidence: a frozen broker is silent too. No probe sends SASL
/// credentials.
public final class PortProbe {
  private static final int CONNECT_TIMEOUT_MS = 3_000;
  private static final int READ_TIMEOUT_MS = 700;
  private static final int MAX_RESPONSE_BYTES = 1 << 20;
  private static final int TLS_ALERT = 0x1503;
  private static final int TLS_HANDSHAKE = 0x1603;
  private static final String OTHER_PORT = "give the port of a broker's listener: -b HOST:PORT";

  /// The port has responded in another protocol.
  private static final class Mismatch extends Exception {
    private final String remedy;

    Mismatch(String finding, String remedy) {
      super(finding);
      this.remedy = remedy;
    }
  }

  private final InetSocketAddress server;
  private final Map<String, Object> config;
  private final String protocol;

  /// @param config the client's properties
  public PortProbe(InetSocketAddress server, Map<String, Object> config) {
    this.server = server;
    this.config = config;
    protocol = protocol(config);
  }

  private static String protocol(Map<String, Object> config) {
    return String.valueOf(config.getOrDefault("security.protocol", "PLAINTEXT"))
        .strip()
        .toUpperCase(Locale.ROOT);
  }

  /// Blocks for a few seconds at most.
  ///
  /// @param thorough false to skip what would delay a healthy command: a second TLS handshake, and
  ///   more attempts on a silent port
  /// @return null without evidence of a mismatch
  /// @throws IOException if the port accepts no connection
  public @Nullable CommandFailure mismatch(boolean thorough) throws IOException {
    try (Socket socket = connect()) {
      if (thorough || !usesTls(config)) {
        check(socket, thorough);
      }
      return null;
    } catch (Mismatch found) {
      return new CommandFailure(
          ExitCode.UNREACHABLE,
          Utils.formatAddress(server.getHostString(), server.getPort()) + " " + found.getMessage(),
          found.remedy);
    }
  }

  /// Sends one request on a new connection, without SASL.
  ///
  /// @throws IOException if the port does not respond to it in time
  public AbstractResponse request(AbstractRequest request, int timeoutMs) throws IOException {
    try (Socket plain = connect();
        Socket socket = secured(plain)) {
      socket.setSoTimeout(timeoutMs);
      return exchange(socket, request);
    } catch (Mismatch e) {
      throw new IOException(e);
    }
  }

  /// Whether the port completes a handshake with the client's certificate, and then closes the
  /// connection without a response. A proxy whose broker is down does that too.
  public boolean closesAfterHandshake() {
    try (Socket plain = connect();
        Socket socket = secured(plain)) {
      return socket instanceof SSLSocket tls
          && tls.getSession().getLocalCertificates() != null
          && isClosed(tls);
    } catch (IOException | Mismatch _) {
      return false;
    }
  }

  private boolean isClosed(Socket socket) throws Mismatch {
    try {
      requireBroker(socket);
      return false;
    } catch (IOException e) {
      return !(e instanceof SocketTimeoutException);
    }
  }

  private void check(Socket plain, boolean thorough) throws Mismatch {
    try (Socket socket = secured(plain)) {
      requireBroker(socket);
      if (!protocol.startsWith("SASL") && !servesMetadata(socket)) {
        detectSasl();
      }
    } catch (IOException e) {
      if (thorough || !(e instanceof SocketTimeoutException)) {
        if (usesTls(config)) {
          detectPlaintext();
        } else {
          detectTls();
        }
        detectText();
      }
    }
  }

  private void requireBroker(Socket socket) throws IOException, Mismatch {
    var versions =
        (ApiVersionsResponse) exchange(socket, new ApiVersionsRequest.Builder().build((short) 0));
    if (versions.apiVersion(ApiKeys.METADATA.id) == null
        && versions.apiVersion(ApiKeys.VOTE.id) != null) {
      throw new Mismatch("is a controller's listener", OTHER_PORT);
    }
  }

  /// A listener with SASL closes the connection instead.
  private boolean servesMetadata(Socket socket) throws Mismatch {
    try {
      exchange(socket, new MetadataRequest.Builder(List.of(), false).build((short) 4));
      return true;
    } catch (IOException e) {
      return e instanceof SocketTimeoutException;
    }
  }

  private void detectSasl() throws IOException, Mismatch {
    try (Socket plain = connect();
        Socket socket = secured(plain)) {
      var request = new SaslHandshakeRequest(new SaslHandshakeRequestData(), (short) 1);
      List<String> mechanisms =
          ((SaslHandshakeResponse) exchange(socket, request)).enabledMechanisms();
      if (!mechanisms.isEmpty()) {
        throw otherSecurity(
            "requires SASL (" + TerminalText.oneLine(String.join(", ", mechanisms)) + ")",
            "SASL_" + protocol + ", sasl.mechanism and sasl.jaas.config");
      }
    }
  }

  private void detectPlaintext() throws Mismatch {
    try (Socket socket = connect()) {
      requireBroker(socket);
      throw otherSecurity("speaks Kafka's protocol without TLS", "PLAINTEXT or SASL_PLAINTEXT");
    } catch (IOException _) {
      // No evidence.
    }
  }

  /// Sends a ClientHello, to which a TLS server responds whatever its certificate.
  private void detectTls() throws Mismatch {
    try (Socket socket = connect()) {
      SSLEngine engine =
          SSLContext.getDefault().createSSLEngine(server.getHostString(), server.getPort());
      engine.setUseClientMode(true);
      ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
      engine.wrap(ByteBuffer.allocate(0), hello);
      socket.getOutputStream().write(hello.array(), 0, hello.position());
      throw foreign(readHead(socket));
    } catch (IOException | NoSuchAlgorithmException _) {
      // No evidence.
    }
  }

  /// A server of a text protocol may wait for the end of a line.
  private void detectText() throws Mismatch {
    for (boolean tls : usesTls(config) ? List.of(false, true) : List.of(false)) {
      try (Socket plain = connect();
          Socket socket = tls ? secured(plain) : plain) {
        socket
            .getOutputStream()
            .write("HEAD / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        throw foreign(readHead(socket));
      } catch (IOException _) {
        // No evidence.
      }
    }
  }

  private AbstractResponse exchange(Socket socket, AbstractRequest request)
      throws IOException, Mismatch {
    String clientId = String.valueOf(config.getOrDefault("client.id", ""));
    var header = new RequestHeader(request.apiKey(), request.version(), clientId, 1);
    ByteBuffer body = request.serializeWithHeader(header);
    socket
        .getOutputStream()
        .write(
            ByteBuffer.allocate(4 + body.remaining()).putInt(body.remaining()).put(body).array());
    ByteBuffer head = readHead(socket);
    int size = head.getInt(0);
    if (size < 4 || size > MAX_RESPONSE_BYTES) {
      throw foreign(head);
    }
    try {
      return AbstractResponse.parseResponse(
          ByteBuffer.wrap(socket.getInputStream().readNBytes(size)), header);
    } catch (RuntimeException e) {
      throw new IOException("incomplete response", e);
    }
  }

  private static ByteBuffer readHead(Socket socket) throws IOException {
    return ByteBuffer.allocate(4).putInt(new DataInputStream(socket.getInputStream()).readInt());
  }

  /// @throws SSLException if the bytes are TLS, as the client expects
  private Mismatch foreign(ByteBuffer head) throws SSLException {
    if (head.getShort(0) == TLS_ALERT || head.getShort(0) == TLS_HANDSHAKE) {
      if (usesTls(config)) {
        throw new SSLException("the port speaks TLS");
      }
      return otherSecurity(
          "speaks TLS", "SSL or SASL_SSL, and ssl.truststore.location for a private CA,");
    }
    String finding =
        switch (new String(head.array(), StandardCharsets.ISO_8859_1)) {
          case "HTTP", "<!DO", "<htm" -> "speaks HTTP, not Kafka's protocol";
          case "SSH-" -> "speaks SSH, not Kafka's protocol";
          case String text when text.matches("\\p{Print}+") ->
              "does not speak Kafka's protocol: it sends \"" + text + "...\"";
          default ->
              "does not speak Kafka's protocol: it sends 0x%08x...".formatted(head.getInt(0));
        };
    return new Mismatch(finding, OTHER_PORT);
  }

  private Mismatch otherSecurity(String finding, String settings) {
    return new Mismatch(
        finding + ", but security.protocol is " + protocol,
        "set security.protocol=" + settings + " with -X, --command-config FILE or --profile NAME");
  }

  public static boolean usesTls(Map<String, Object> config) {
    return protocol(config).endsWith("SSL");
  }

  private Socket connect() throws IOException {
    Socket socket = Sockets.connect(server.getHostString(), server.getPort(), CONNECT_TIMEOUT_MS);
    socket.setSoTimeout(READ_TIMEOUT_MS);
    return socket;
  }

  /// Adds TLS with the client's certificates, if the client uses it.
  private Socket secured(Socket plain) throws IOException {
    if (!usesTls(config)) {
      return plain;
    }
    try (var factory = new DefaultSslEngineFactory()) {
      factory.configure(new ConfigDef().withClientSslSupport().parse(config));
      return factory
          .sslContext()
          .getSocketFactory()
          .createSocket(plain, server.getHostString(), server.getPort(), true);
    } catch (KafkaException e) {
      throw new SSLException(e);
    }
  }
}
