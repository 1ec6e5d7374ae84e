package io.millrace.benchmark.broker;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Ports of the loopback interface that nobody listens on now.
public final class Ports {

  /// Nobody may listen on them yet, so the system may offer them again.
  private static final Set<Integer> given = new HashSet<>();

  private Ports() {}

  /// `count` free ports, none of which this process has been given before.
  public static synchronized int[] free(int count) throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    List<ServerSocket> held = new ArrayList<>();
    try {
      int[] ports = new int[count];
      for (int found = 0; found < count; ) {
        held.add(new ServerSocket(0, 1, loopback));
        int port = held.getLast().getLocalPort();
        if (given.add(port)) {
          ports[found++] = port;
        }
      }
      return ports;
    } finally {
      for (ServerSocket socket : held) {
        socket.close();
      }
    }
  }
}
