package io.millrace.benchmark.floor;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import org.jspecify.annotations.Nullable;

/// The program of one node: its listeners, and its connections to the other nodes.
public final class FloorNode {
  private static final InetAddress HOST = InetAddress.getLoopbackAddress();
  private static final int RECONNECT_MS = 50;
  private static final int MAX_READ_BYTES = 1 << 20;

  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("loop", true), EpollIoHandler.newFactory());
  private @Nullable SslContext serverTls;
  private @Nullable SslContext clientTls;

  private FloorNode() {}

  /// @param args a `server.properties`, in which a key store enables TLS; then the client ports and
  ///   the peer ports of all nodes, each separated by commas
  public static void main(String[] args)
      throws IOException, GeneralSecurityException, InterruptedException {
    var settings = new Properties();
    settings.load(new StringReader(Files.readString(Path.of(args[0]))));
    var node = new FloorNode();
    if (settings.getProperty("ssl.keystore.location") instanceof String store) {
      node.enableTls(new File(store), settings.getProperty("ssl.keystore.password").toCharArray());
    }
    node.run(
        Integer.parseInt(settings.getProperty("node.id")) - 1,
        ports(args[1]),
        ports(args[2]),
        Path.of(settings.getProperty("log.dirs")),
        !Boolean.parseBoolean(settings.getProperty("write.caching")));
  }

  private static List<Integer> ports(String list) {
    return Stream.of(list.split(",")).map(Integer::valueOf).toList();
  }

  private void enableTls(File file, char[] password) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(file, password);
    var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, password);
    serverTls = SslContextBuilder.forServer(keys).sslProvider(SslProvider.OPENSSL).build();
    clientTls =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.OPENSSL)
            .trustManager((X509Certificate) store.getCertificate(store.aliases().nextElement()))
            .endpointIdentificationAlgorithm("")
            .build();
  }

  /// Clients are served only when all other nodes are connected. A failed flush ends the process.
  private void run(
      int self, List<Integer> clientPorts, List<Integer> peerPorts, Path directory, boolean syncs)
      throws IOException, InterruptedException {
    var flusher = new Flusher(directory);
    var journal = new Journal(directory, loop.next(), syncs);
    Thread.ofPlatform().name("journal").daemon().start(() -> runOrExit(journal));
    var state = new NodeState(directory, clientPorts, flusher, journal);
    listen(peerPorts.get(self), _ -> new LeaderConnection(state)).config().setAutoRead(true);
    List<FollowerConnection> replicas = connectToOthers(self, peerPorts, false);
    List<FollowerConnection> peers = new ArrayList<>(replicas);
    List<FollowerConnection> nodes = new ArrayList<>();
    var followers = new Followers(replicas, new Turn(loop.next(), peers), journal);
    var transactions = new Transactions(state, self, nodes, followers);
    Channel clients =
        listen(
            clientPorts.get(self),
            channel -> new ClientConnection(channel, state, followers, transactions));
    nodes.addAll(connectToOthers(self, clientPorts, true));
    peers.addAll(nodes);
    clients.config().setAutoRead(true);
    flusher.run();
  }

  private static void runOrExit(Journal journal) {
    try {
      journal.run();
    } catch (IOException | InterruptedException | ExecutionException e) {
      System.err.println("floor: cannot sync: " + e);
      System.exit(1);
    }
  }

  /// The listener accepts no connection until it is set to read.
  private Channel listen(int port, Function<Channel, ChannelHandler> handler)
      throws InterruptedException {
    return new ServerBootstrap()
        .group(loop)
        .channel(EpollServerSocketChannel.class)
        .option(ChannelOption.AUTO_READ, false)
        .childOption(
            ChannelOption.RECVBUF_ALLOCATOR,
            new AdaptiveRecvByteBufAllocator(64 << 10, 64 << 10, MAX_READ_BYTES))
        .childHandler(
            initializer(
                serverTls,
                channel -> channel.pipeline().addLast(new FrameSplitter(), handler.apply(channel))))
        .bind(HOST, port)
        .sync()
        .channel();
  }

  private List<FollowerConnection> connectToOthers(int self, List<Integer> ports, boolean isClient)
      throws InterruptedException {
    List<FollowerConnection> connections = new ArrayList<>();
    for (int i = 0; i < ports.size(); i++) {
      if (i != self) {
        connections.add(connect(ports.get(i), isClient));
      }
    }
    return connections;
  }

  private FollowerConnection connect(int port, boolean isClient) throws InterruptedException {
    Bootstrap bootstrap =
        new Bootstrap()
            .group(loop)
            .channel(EpollSocketChannel.class)
            .handler(
                initializer(
                    clientTls,
                    channel -> {
                      if (isClient) {
                        channel.pipeline().addLast(new FrameSplitter());
                      }
                      channel.pipeline().addLast(new FollowerConnection(channel, isClient));
                    }));
    while (true) {
      ChannelFuture attempt = bootstrap.connect(HOST, port).await();
      if (attempt.isSuccess()) {
        return attempt.channel().pipeline().get(FollowerConnection.class);
      }
      Thread.sleep(RECONNECT_MS);
    }
  }

  private static ChannelHandler initializer(
      @Nullable SslContext tls, Consumer<Channel> addHandlers) {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(Channel channel) {
        if (tls != null) {
          channel.pipeline().addLast(tls.newHandler(channel.alloc()));
        }
        addHandlers.accept(channel);
      }
    };
  }
}
