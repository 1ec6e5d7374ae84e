package io.millrace.network.request.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Names what speaks on a connection that does not speak Kafka's protocol, by its first bytes. Read
/// as a request's size, `GET ` would be 1,195,725,856 bytes.
public final class ForeignProtocol {

  private static final int HEAD = 4;
  private static final byte TLS_HANDSHAKE = 22;
  private static final byte TLS_MAJOR = 3;

  private static final List<String> HTTP =
      List.of("GET ", "POST", "PUT ", "HEAD", "OPTI", "DELE", "PATC", "CONN", "TRAC", "PRI ");

  private ForeignProtocol() {}

  /// What came instead of a request, whose size would be the four bytes at `start`; null where they
  /// are a size that is only out of bounds.
  public static @Nullable String describe(ByteBuffer bytes, int start) {
    byte[] head = new byte[HEAD];
    bytes.get(start, head);
    if (head[0] == TLS_HANDSHAKE && head[1] == TLS_MAJOR) {
      return "a TLS handshake, and this listener has no TLS: set the client's security.protocol to"
          + " PLAINTEXT or SASL_PLAINTEXT";
    }
    String text = new String(head, StandardCharsets.ISO_8859_1);
    if (HTTP.contains(text)) {
      return "an HTTP request, and this listener speaks Kafka's protocol (metrics have a port of"
          + " their own, metrics.listener)";
    }
    if (text.chars().allMatch(it -> it >= ' ' && it < 0x7F)) {
      return "not a Kafka request, but text that begins with \"" + text + "\"";
    }
    return null;
  }
}
