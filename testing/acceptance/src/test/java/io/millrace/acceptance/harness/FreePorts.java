package io.millrace.acceptance.harness;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Loopback ports that stay reserved for a test, also while its server is down.
///
/// They lie below the kernel's ephemeral range. A test JVM locks a block of ports by listening on
/// the first one, and returns no port twice. PORT+100 and PORT+200 are reserved too, because
/// `millrace dev` and `--base-port` use them.
public final class FreePorts {
  private static final int FIRST = 20_000;
  private static final int FIRST_EPHEMERAL = 32_768;
  private static final int OFFSET = 100;
  private static final int BLOCK = 3 * OFFSET;

  private static final List<ServerSocket> LOCKS = new ArrayList<>();
  private static int last;

  private FreePorts() {}

  public static List<Integer> choose(int count) {
    return Stream.generate(FreePorts::chooseOne).limit(count).toList();
  }

  /// The first of this many consecutive ports.
  public static int chooseRange(int count) {
    while (true) {
      List<Integer> ports = choose(count);
      if (ports.getLast() - ports.getFirst() == count - 1) {
        return ports.getFirst();
      }
    }
  }

  public static synchronized int chooseOne() {
    do {
      if (LOCKS.isEmpty() || last + 1 == LOCKS.getLast().getLocalPort() + OFFSET) {
        LOCKS.add(lockBlock());
        last = LOCKS.getLast().getLocalPort();
      }
      last++;
    } while (!isFree(last) || !isFree(last + OFFSET) || !isFree(last + 2 * OFFSET));
    return last;
  }

  private static ServerSocket lockBlock() {
    for (int port = FIRST; port + BLOCK <= FIRST_EPHEMERAL; port += BLOCK) {
      try {
        return listen(port);
      } catch (IOException _) {
        // Already locked.
      }
    }
    throw new IllegalStateException("no free ports from " + FIRST + " to " + FIRST_EPHEMERAL);
  }

  private static boolean isFree(int port) {
    try (var _ = listen(port)) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private static ServerSocket listen(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
  }
}
