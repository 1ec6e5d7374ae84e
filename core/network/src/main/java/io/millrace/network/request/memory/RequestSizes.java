package io.millrace.network.request.memory;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How large a request may be on one listener.
///
/// @param configured `socket.request.max.bytes`
/// @param largest the same, or less where the process has too little direct memory
/// @param receivable what the memory allows, whatever is configured
/// @param decoded for requests that are decoded to objects on the heap
public record RequestSizes(int configured, int largest, int receivable, int decoded) {

  /// API key, version, correlation id.
  private static final int LEAST = 8;

  private static final String SOCKET_LIMIT = "socket.request.max.bytes";
  private static final String DIRECT_MEMORY = "-XX:MaxDirectMemorySize";

  public static RequestSizes of(MemoryShares shares, int socketRequestMaxBytes) {
    return new RequestSizes(
        socketRequestMaxBytes,
        shares.largestRequest(socketRequestMaxBytes),
        shares.largestRequest(Integer.MAX_VALUE),
        shares.largestDecoded(socketRequestMaxBytes));
  }

  /// Why a request of `size` bytes is refused, or null.
  public @Nullable String problem(int size) {
    if (size >= LEAST && size <= largest) {
      return null;
    }
    return refusal(size, largest, largest < configured ? DIRECT_MEMORY : SOCKET_LIMIT);
  }

  /// What the operator must change so that requests of `size` bytes are received.
  public String remedy(long size) {
    List<String> changes = new ArrayList<>();
    if (size > configured) {
      changes.add(SOCKET_LIMIT + " to " + size);
    }
    if (size > receivable) {
      long megabytes = Math.ceilDiv(MemoryShares.directBytesFor(size), 1 << 20);
      changes.add(DIRECT_MEMORY + " (MILLRACE_OPTS) to " + megabytes + "m");
    }
    return "raise " + String.join(", and ", changes);
  }

  /// Why a request of `size` bytes cannot be decoded.
  public String tooLargeToDecode(int size) {
    return refusal(size, decoded, "-Xmx");
  }

  private static String refusal(int size, int most, String setting) {
    return "a request of %d bytes (allowed: %d to %d, %s)".formatted(size, LEAST, most, setting);
  }
}
