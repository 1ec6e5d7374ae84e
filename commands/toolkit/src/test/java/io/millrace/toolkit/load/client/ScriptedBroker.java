package io.millrace.toolkit.load.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.utils.Utils;

/// A broker on a loopback port. It responds to ApiVersions and InitProducerId itself, and leaves
/// every other request to the test.
final class ScriptedBroker implements AutoCloseable {
  final Node node;

  /// Whether ApiVersions is left to the test, too.
  volatile boolean holdsHandshakes;

  private final ServerSocket server;
  private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
  private final Map<ApiKeys, BlockingQueue<Call>> calls = new ConcurrentHashMap<>();

  record Call(RequestHeader header, ApiMessage body, Socket socket) {
    void respond(ApiMessage response) throws IOException {
      ResponseHeader head = header.toResponseHeader();
      ByteBuffer bytes =
          RequestUtils.serialize(head.data(), head.headerVersion(), response, header.apiVersion());
      var out = new DataOutputStream(socket.getOutputStream());
      out.writeInt(bytes.remaining());
      out.write(Utils.toArray(bytes));
    }
  }

  ScriptedBroker(int id) {
    try {
      server = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    node = new Node(id, server.getInetAddress().getHostAddress(), server.getLocalPort());
    Thread.startVirtualThread(this::accept);
  }

  /// Waits for the next request of this API.
  Call next(ApiKeys api) throws InterruptedException {
    Call call = calls(api).poll(30, TimeUnit.SECONDS);
    assertThat(call).as("%s at broker %d", api, node.id()).isNotNull();
    return call;
  }

  private BlockingQueue<Call> calls(ApiKeys api) {
    return calls.computeIfAbsent(api, _ -> new LinkedBlockingQueue<>());
  }

  private void accept() {
    try {
      while (true) {
        Socket socket = server.accept();
        sockets.add(socket);
        Thread.startVirtualThread(() -> serve(socket));
      }
    } catch (IOException _) {
      // Closed.
    }
  }

  private void serve(Socket socket) {
    try {
      socket.setTcpNoDelay(true);
      var in = new DataInputStream(socket.getInputStream());
      while (true) {
        ByteBuffer frame = ByteBuffer.wrap(in.readNBytes(in.readInt()));
        RequestHeader header = RequestHeader.parse(frame);
        ApiKeys api = header.apiKey();
        var parsed =
            AbstractRequest.parseRequest(api, header.apiVersion(), new ByteBufferAccessor(frame));
        var call = new Call(header, parsed.request.data(), socket);
        if (api == ApiKeys.API_VERSIONS && !holdsHandshakes) {
          call.respond(versions());
        } else if (api == ApiKeys.INIT_PRODUCER_ID) {
          call.respond(new InitProducerIdResponseData().setProducerId(socket.getPort()));
        } else {
          calls(api).add(call);
        }
      }
    } catch (IOException _) {
      // Closed.
    }
  }

  private static ApiMessage versions() {
    var response = new ApiVersionsResponseData();
    ApiKeys.clientApis()
        .forEach(api -> response.apiKeys().add(ApiVersionsResponse.toApiVersion(api)));
    return response;
  }

  @Override
  public void close() throws IOException {
    server.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
