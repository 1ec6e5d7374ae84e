package io.millrace.runtime.real.tls;

import io.netty.buffer.ByteBuf;

/// Reads just enough of a connection's first TLS record to select a provider (RFC 8446, 4.1.2). The
/// selected provider validates the message.
final class ClientHello {

  private static final int RECORD_HEADER_BYTES = 5;
  private static final int MAX_RECORD_BYTES = 1 << 14;
  private static final int HANDSHAKE_RECORD = 22;

  /// Message type, length, legacy version and random.
  private static final int FIXED_FIELDS_BYTES = 1 + 3 + 2 + 32;

  private static final int SUPPORTED_GROUPS = 10;
  private static final int SUPPORTED_VERSIONS = 43;
  private static final int TLS_1_3 = 0x0304;
  private static final int SECP256R1 = 23;
  private static final int X25519 = 29;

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

  /// Whether the client offers the protocol and one of the groups of [BoringSsl]. False for a
  /// malformed message, and for one that spans several records.
  static boolean suitsBoringSsl(ByteBuf received) {
    try {
      ByteBuf hello =
          received.slice().skipBytes(RECORD_HEADER_BYTES).readSlice(recordLength(received));
      hello.skipBytes(FIXED_FIELDS_BYTES);
      hello.skipBytes(hello.readUnsignedByte()); // session id
      hello.skipBytes(hello.readUnsignedShort()); // cipher suites
      hello.skipBytes(hello.readUnsignedByte()); // compression methods
      ByteBuf extensions = hello.readSlice(hello.readUnsignedShort());
      boolean version = false;
      boolean group = false;
      while (extensions.isReadable()) {
        int type = extensions.readUnsignedShort();
        ByteBuf body = extensions.readSlice(extensions.readUnsignedShort());
        if (type == SUPPORTED_VERSIONS) {
          version = contains(body.skipBytes(1), TLS_1_3);
        } else if (type == SUPPORTED_GROUPS) {
          body.skipBytes(2);
          group = contains(body, X25519) || contains(body, SECP256R1);
        }
      }
      return version && group;
    } catch (IndexOutOfBoundsException _) {
      return false;
    }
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
