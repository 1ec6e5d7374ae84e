package io.millrace.cli.cert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.millrace.cli.CommandRun;
import io.millrace.config.NodeConfig;
import io.millrace.network.http.ClientTls;
import io.millrace.server.FormatOptions;
import io.millrace.server.Node;
import io.millrace.toolkit.cert.Authority;
import io.millrace.toolkit.cert.Facts;
import io.millrace.toolkit.cert.Pem;
import io.millrace.toolkit.process.FreePorts;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.security.scram.ScramExtensionsCallback;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;

/// Real nodes in this process that require client certificates. Node 1 is the only voter. Brokers
/// also have the listener USERS with SCRAM.
final class TlsNodes implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  final Path certs;
  final Authority authority;
  private final Path directory;
  private final Map<Integer, Map<String, String>> settings = new TreeMap<>();
  private final NavigableMap<Integer, Node> nodes = new TreeMap<>();
  private final List<Integer> ports;

  TlsNodes(Path directory) throws IOException {
    ports = FreePorts.choose(9);
    this.directory = directory;
    certs = directory.resolve("certs");
    authority = new Authority(certs);
    authority.create("Test CA");
  }

  /// Creates the certificate `FILE.pem` for a client.
  Path issue(String name, String file, int days) {
    return authority.issue(name, List.of(), days, certs.resolve(file + ".pem"));
  }

  /// Creates or replaces a node's certificate.
  Path issueNode(int id, String host, int days) {
    return authority.issue("node", List.of(host), days, nodeFile(id));
  }

  Path nodeFile(int id) {
    return certs.resolve("node" + id + ".pem");
  }

  Path data(int id) {
    return directory.resolve("data" + id);
  }

  int port(int id, String listener) {
    return ports.get(3 * (id - 1) + List.of("SSL", "USERS", "CONTROLLER").indexOf(listener));
  }

  Map<String, String> configure(int id, String roles) {
    Map<String, String> node = new HashMap<>(client(nodeFile(id)));
    node.remove("security.protocol");
    node.put("node.id", "" + id);
    node.put("process.roles", roles);
    node.put("log.dirs", data(id).toString());
    node.put(
        "listeners",
        Stream.of("SSL", "USERS", "CONTROLLER")
            .filter(it -> roles.contains(it.equals("CONTROLLER") ? "controller" : "broker"))
            .map(it -> it + "://127.0.0.1:" + port(id, it))
            .collect(Collectors.joining(",")));
    node.put("listener.security.protocol.map", "SSL:SSL,USERS:SASL_SSL,CONTROLLER:SSL");
    node.put("inter.broker.listener.name", "SSL");
    node.put("controller.listener.names", "CONTROLLER");
    node.put("controller.quorum.voters", "1@127.0.0.1:" + port(1, "CONTROLLER"));
    node.put("sasl.enabled.mechanisms", "SCRAM-SHA-512");
    node.put(
        "listener.name.users.scram-sha-512.sasl.jaas.config",
        ScramLoginModule.class.getName() + " required;");
    node.put("ssl.client.auth", "required");
    node.put("authorizer.class.name", StandardAuthorizer.class.getName());
    node.put("super.users", "User:CN=node;User:CN=admin");
    node.put("delegation.token.secret.key", "secret");
    node.put("audit.log.file", directory.resolve("audit" + id).toString());
    settings.put(id, node);
    return node;
  }

  void start(int id) throws Exception {
    var format =
        new FormatOptions(new Uuid(17, ports.getFirst()).toString(), null, false, Map.of(), null);
    Node node = Node.start(NodeConfig.parse(settings.get(id)), format);
    nodes.put(id, node);
    assertThat(assertTimeoutPreemptively(TIMEOUT, () -> node.awaitReady())).isTrue();
  }

  Node node(int id) {
    return nodes.get(id);
  }

  void stop(int id) {
    nodes.remove(id).close();
  }

  String audit(int id) throws IOException {
    Path file = directory.resolve("audit" + id);
    return Files.exists(file) ? Files.readString(file) : "";
  }

  Map<String, String> client(Path certificate) {
    return Map.of(
        "security.protocol", "SSL",
        "ssl.keystore.type", "PEM",
        "ssl.keystore.location", certificate.toString(),
        "ssl.truststore.type", "PEM",
        "ssl.truststore.location", authority.certificate().toString());
  }

  /// Runs a command with a certificate on the last broker. Its input is the password `secret`.
  CommandRun run(Path certificate, String command) {
    return run(certificate, nodes.lastKey(), command);
  }

  CommandRun run(Path certificate, int broker, String command) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.addAll(List.of("-b", "127.0.0.1:" + port(broker, "SSL")));
    if (!words.contains("--timeout")) {
      words.addAll(List.of("--timeout", "60"));
    }
    client(certificate).forEach((key, value) -> words.add("-X" + key + "=" + value));
    return CommandRun.withInput("secret\n", words.toArray(String[]::new));
  }

  /// Connections from one context resume each other's sessions.
  SSLContext context(Path certificate) {
    return ClientTls.context(client(certificate));
  }

  Socket connect(SSLContext context, int id, String listener) throws IOException {
    Socket socket = context.getSocketFactory().createSocket("127.0.0.1", port(id, listener));
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    return socket;
  }

  /// Whether a new connection gets a response.
  boolean accepts(SSLContext context, int id, String listener) throws IOException {
    try (Socket socket = connect(context, id, listener)) {
      return responds(socket);
    }
  }

  static boolean responds(Socket socket) throws SocketTimeoutException {
    try {
      send(socket, new ApiVersionsRequest.Builder().build((short) 0));
      return true;
    } catch (SocketTimeoutException e) {
      throw e;
    } catch (IOException _) {
      return false;
    }
  }

  static AbstractResponse send(Socket socket, AbstractRequest request) throws IOException {
    var header = new RequestHeader(request.apiKey(), request.version(), "test", 1);
    ByteBuffer body = request.serializeWithHeader(header);
    socket
        .getOutputStream()
        .write(
            ByteBuffer.allocate(4 + body.remaining()).putInt(body.remaining()).put(body).array());
    var in = new DataInputStream(socket.getInputStream());
    return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
  }

  /// A connection that has authenticated with a password or a delegation token.
  Socket logIn(SSLContext context, int id, String user, String password, boolean token)
      throws Exception {
    Socket socket = connect(context, id, "USERS");
    var scram =
        new ScramSaslClient(
            ScramMechanism.SCRAM_SHA_512,
            callbacks -> {
              for (Callback callback : callbacks) {
                switch (callback) {
                  case NameCallback name -> name.setName(user);
                  case PasswordCallback secret -> secret.setPassword(password.toCharArray());
                  default ->
                      ((ScramExtensionsCallback) callback)
                          .extensions(Map.of("tokenauth", "" + token));
                }
              }
            });
    send(
        socket,
        new SaslHandshakeRequest(
            new SaslHandshakeRequestData().setMechanism("SCRAM-SHA-512"), (short) 1));
    byte[] challenge = {};
    for (int step = 0; step < 2; step++) {
      var data = new SaslAuthenticateRequestData().setAuthBytes(scram.evaluateChallenge(challenge));
      var response =
          (SaslAuthenticateResponse) send(socket, new SaslAuthenticateRequest(data, (short) 1));
      if (response.error() != Errors.NONE) {
        socket.close();
        break;
      }
      challenge = response.saslAuthBytes();
    }
    return socket;
  }

  static String serial(Path certificate) {
    return Facts.serial(Pem.certificates(certificate).getFirst());
  }

  static void await(Callable<Boolean> condition) throws Exception {
    long startNanos = System.nanoTime();
    while (!condition.call()) {
      assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isLessThan(TIMEOUT);
      LockSupport.parkNanos(200_000_000);
    }
  }

  @Override
  public void close() {
    nodes.descendingMap().values().forEach(Node::close);
  }
}
