package io.millrace.runtime.real.tls;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Reads just enough of a connection's first TLS record to select a provider (RFC 8446, 4.1.2). The
/// selected provider validates the message.
final class ClientHello {

  private static final int RECORD_HEADER_BYTES = 5;
  private static final int MAX_RECORD_BYTES = 1 << 14;
  private static final int HANDSHAKE_RECORD = 22;

  /// Message type, length, legacy version and random.
  private static final int FIXED_FIELDS_BYTES = 1 + 3 + 2 + 32;

  private static final int SUPPORTED_GROUPS = 10;
  private static final int SIGNATURE_ALGORITHMS = 13;
  private static final int APPLICATION_PROTOCOLS = 16;
  private static final int SUPPORTED_VERSIONS = 43;
  private static final int TLS_1_3 = 0x0304;
  private static final int SECP256R1 = 23;
  private static final int X25519 = 29;

  /// The cipher suites of TLS 1.3.
  private static final List<Integer> SUITES = List.of(0x1301, 0x1302, 0x1303);

  /// ECDSA and RSA-PSS, each with SHA-256, SHA-384 and SHA-512.
  private static final List<Integer> SIGNATURES =
      List.of(0x0403, 0x0503, 0x0603, 0x0804, 0x0805, 0x0806);

  private boolean tls13;
  private boolean x25519;
  private boolean p256;
  private boolean allSuites;
  private boolean allSignatures;
  private boolean fallback;

  private ClientHello() {}

  /// Whether `received` may be a handshake record of which more bytes are to come.
  static boolean isIncomplete(ByteBuf received) {
    if (received.readableBytes() < RECORD_HEADER_BYTES) {
      return true;
    }
    int length = recordLength(received);
    return received.getByte(received.readerIndex()) == HANDSHAKE_RECORD
        && length <= MAX_RECORD_BYTES
        && received.readableBytes() < RECORD_HEADER_BYTES + length;
  }

  /// A malformed message offers nothing, nor does one that spans several records.
  static ClientHello parse(ByteBuf received) {
    var offer = new ClientHello();
    try {
      ByteBuf hello =
          received.slice().skipBytes(RECORD_HEADER_BYTES).readSlice(recordLength(received));
      hello.skipBytes(FIXED_FIELDS_BYTES);
      hello.skipBytes(hello.readUnsignedByte()); // session id
      offer.allSuites = containsAll(hello.readSlice(hello.readUnsignedShort()), SUITES);
      hello.skipBytes(hello.readUnsignedByte()); // compression methods
      ByteBuf extensions = hello.readSlice(hello.readUnsignedShort());
      while (extensions.isReadable()) {
        int type = extensions.readUnsignedShort();
        offer.readExtension(type, extensions.readSlice(extensions.readUnsignedShort()));
      }
      return offer;
    } catch (IndexOutOfBoundsException _) {
      return new ClientHello();
    }
  }

  private void readExtension(int type, ByteBuf body) {
    switch (type) {
      case SUPPORTED_VERSIONS -> tls13 = contains(body.skipBytes(1), TLS_1_3);
      case SUPPORTED_GROUPS -> {
        body.skipBytes(2);
        x25519 = contains(body, X25519);
        p256 = contains(body, SECP256R1);
      }
      case SIGNATURE_ALGORITHMS -> allSignatures = containsAll(body.skipBytes(2), SIGNATURES);
      case APPLICATION_PROTOCOLS ->
          fallback =
              body.skipBytes(3).toString(StandardCharsets.US_ASCII).equals(BoringSsl.FALLBACK_ALPN);
      default -> {}
    }
  }

  /// Whether the client offers the protocol and one of the groups of [BoringSsl].
  boolean suitsBoringSsl() {
    return tls13 && (x25519 || p256);
  }

  /// Whether the client offers every algorithm that [BoringSsl] can select or accept.
  boolean coversBoringSsl() {
    return tls13 && x25519 && p256 && allSuites && allSignatures;
  }

  /// Whether the client sends [BoringSsl#FALLBACK_ALPN].
  boolean hasFallback() {
    return fallback;
  }

  private static boolean containsAll(ByteBuf codes, List<Integer> required) {
    return required.stream().allMatch(code -> contains(codes, code));
  }

  private static int recordLength(ByteBuf received) {
    return received.getUnsignedShort(received.readerIndex() + 3);
  }

  private static boolean contains(ByteBuf codes, int code) {
    for (int i = codes.readerIndex(); i + 1 < codes.writerIndex(); i += 2) {
      if (codes.getUnsignedShort(i) == code) {
        return true;
      }
    }
    return false;
  }
}
