package io.millrace.network.request.memory;

import org.jspecify.annotations.Nullable;

/// How large a request may be on one listener.
///
/// @param configured `socket.request.max.bytes`
/// @param largest the same, or less where the process has too little direct memory
/// @param decoded for requests that are decoded to objects on the heap
public record RequestSizes(int configured, int largest, int decoded) {

  /// API key, version, correlation id.
  private static final int LEAST = 8;

  public static RequestSizes of(MemoryShares shares, int socketRequestMaxBytes) {
    return new RequestSizes(
        socketRequestMaxBytes,
        shares.largestRequest(socketRequestMaxBytes),
        shares.largestDecoded(socketRequestMaxBytes));
  }

  /// Why a request of `size` bytes is refused, or null.
  public @Nullable String problem(int size) {
    if (size >= LEAST && size <= largest) {
      return null;
    }
    return refusal(
        size,
        largest,
        largest < configured ? "-XX:MaxDirectMemorySize" : "socket.request.max.bytes");
  }

  /// Why a request of `size` bytes cannot be decoded.
  public String tooLargeToDecode(int size) {
    return refusal(size, decoded, "-Xmx");
  }

  private static String refusal(int size, int most, String setting) {
    return "a request of %d bytes (allowed: %d to %d, %s)".formatted(size, LEAST, most, setting);
  }
}
