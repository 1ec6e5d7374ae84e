package io.millrace.benchmark.hostile;

import io.millrace.benchmark.wire.ControlConnection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;

/// Bad requests to a broker on this machine, as a program of its own: what the acceptance tests run
/// beside their clients.
///
/// Arguments: the port, the seed, how many requests a second at most, how many in all, then the
/// topics that they go to. Prints what became of them; its exit status is 0 where the broker was
/// there to the end.
public final class Hostility {

  private static final int POLL_MS = 10;

  private Hostility() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    int port = Integer.parseInt(args[0]);
    double perSecond = Double.parseDouble(args[2]);
    long wanted = Long.parseLong(args[3]);
    List<String> topics = List.of(args).subList(4, args.length);
    try (HostileClients clients = against(port, Long.parseLong(args[1]), perSecond, topics)) {
      while (clients.outcomes().sent() < wanted && !clients.gaveUp()) {
        TimeUnit.MILLISECONDS.sleep(POLL_MS);
      }
      System.out.println(clients.outcomes());
      System.exit(clients.gaveUp() ? 1 : 0);
    }
  }

  /// Begins to send to the broker on that port of the loopback address.
  ///
  /// @param topics that exist, for the requests to go to
  public static HostileClients against(int port, long seed, double perSecond, List<String> topics)
      throws IOException {
    List<ApiVersion> apis;
    List<Uuid> ids = new ArrayList<>();
    try (ControlConnection connection =
        new ControlConnection(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))) {
      apis = List.copyOf(connection.versions().apiKeys());
      var known = connection.metadata();
      topics.forEach(topic -> ids.add(known.topics().find(topic).topicId()));
    }
    Random seeds = new Random(seed);
    return HostileClients.start(
        port, perSecond, () -> new BadRequests(seeds.nextLong(), apis, topics, ids));
  }
}
