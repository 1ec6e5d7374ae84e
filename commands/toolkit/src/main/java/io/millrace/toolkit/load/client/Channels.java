package io.millrace.toolkit.load.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.CipherInformation;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Send;
import org.apache.kafka.common.network.TransferableChannel;
import org.apache.kafka.common.network.TransportLayer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/// Opens sockets with Kafka's own TLS and SASL, so that every client property works as it does in
/// the Java client.
final class Channels implements AutoCloseable {
  private static final String ID = "load";
  private static final int MAX_HANDSHAKE_BYTES = 1 << 20;

  private final ChannelBuilder builder;

  Channels(AdminClientConfig config) {
    builder = ClientUtils.createChannelBuilder(config, Time.SYSTEM, new LogContext());
  }

  /// Starts to connect, and registers the socket with `attachment`.
  KafkaChannel open(Node node, Selector selector, Object attachment) throws IOException {
    InetSocketAddress address = resolve(node);
    SocketChannel socket = SocketChannel.open();
    try {
      socket.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
      socket.connect(address);
      SelectionKey key = socket.register(selector, SelectionKey.OP_CONNECT, attachment);
      return builder.buildChannel(ID, key, MAX_HANDSHAKE_BYTES, MemoryPool.NONE, new NoMetadata());
    } catch (IOException | RuntimeException e) {
      socket.close();
      throw e;
    }
  }

  /// The address keeps the advertised name, which TLS verifies; Kafka's SASL client would replace
  /// that of an IP address by a reverse lookup.
  private static InetSocketAddress resolve(Node node) throws IOException {
    byte[] ip = InetAddress.getByName(node.host()).getAddress();
    return new InetSocketAddress(InetAddress.getByAddress(node.host(), ip), node.port());
  }

  /// The byte stream of an authenticated channel, whose own methods allocate for each message. The
  /// channel reveals it only to a [Send].
  static TransportLayer transport(KafkaChannel channel) throws IOException {
    var transport = new CompletableFuture<TransportLayer>();
    Send empty =
        new Send() {
          @Override
          public long writeTo(TransferableChannel target) {
            transport.complete((TransportLayer) target);
            return 0;
          }

          @Override
          public boolean completed() {
            return transport.isDone();
          }

          @Override
          public long size() {
            return 0;
          }
        };
    channel.setSend(new NetworkSend(ID, empty));
    channel.write();
    channel.maybeCompleteSend();
    return transport.resultNow();
  }

  @Override
  public void close() {
    builder.close();
  }

  private static final class NoMetadata implements ChannelMetadataRegistry {
    @Override
    public void registerCipherInformation(CipherInformation cipher) {}

    @Override
    public @Nullable CipherInformation cipherInformation() {
      return null;
    }

    @Override
    public void registerClientInformation(ClientInformation client) {}

    @Override
    public @Nullable ClientInformation clientInformation() {
      return null;
    }

    @Override
    public void close() {}
  }
}
