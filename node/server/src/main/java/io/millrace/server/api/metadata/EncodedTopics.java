package io.millrace.server.api.metadata;

import static io.millrace.network.request.wire.WireWriter.length;
import static io.millrace.network.request.wire.WireWriter.sizeOfLength;
import static io.millrace.network.request.wire.WireWriter.sizeOfUnsignedVarint;
import static io.millrace.network.request.wire.WireWriter.unsignedVarint;
import static io.millrace.network.request.wire.WireWriter.uuid;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/// Topics of a Metadata response, encoded as they are found: of a topic that is merely missing,
/// nothing else is kept.
final class EncodedTopics {

  private static final int FIRST_WITH_INTERNAL = 1;
  private static final int FIRST_WITH_OPERATIONS = 8;
  private static final int FIRST_FLEXIBLE = 9;
  private static final int FIRST_WITH_IDS = 10;

  /// The same as in Kafka's classes: the client has not asked.
  static final int NO_OPERATIONS = Integer.MIN_VALUE;

  private static final int LEAST_PIECE = 256;
  private static final int LARGEST_PIECE = 32 * 1024;

  private final short version;
  private final List<ByteBuffer> pieces = new ArrayList<>();
  private @Nullable ByteBuffer last;
  private int count;
  private int bytes;
  private int sharedBytes;

  EncodedTopics(short version) {
    this.version = version;
  }

  /// Adds a topic with all its partitions.
  void add(TopicImage topic, PartitionEncoder encoder, int operations) {
    add(topic, Topic.isInternal(topic.name()), encoder, operations);
  }

  void add(TopicImage topic, boolean internal, PartitionEncoder encoder, int operations) {
    byte[] name = topic.name().getBytes(StandardCharsets.UTF_8);
    begin(Errors.NONE, name.length).put(name);
    afterName(topic.id(), internal, topic.partitions().size());
    if (encoder.cached(topic) instanceof ByteBuffer partitions) {
      share(partitions);
    } else {
      encoder.encode(topic, this::take);
    }
    end(operations);
  }

  private void share(ByteBuffer piece) {
    pieces.add(piece);
    bytes += piece.position();
    sharedBytes += piece.position();
    if (last != null) {
      last = last.slice();
      pieces.add(last);
    }
  }

  int sharedBytes() {
    return sharedBytes;
  }

  /// Adds a topic of which only an error is told.
  void addError(Errors error, String name, boolean internal, int operations) {
    addError(error, name, Uuid.ZERO_UUID, internal, operations);
  }

  /// Adds an id of which only an error is told.
  void addError(Errors error, Uuid id) {
    addError(error, null, id, false, NO_OPERATIONS);
  }

  private void addError(
      Errors error, @Nullable String name, Uuid id, boolean internal, int operations) {
    String text = name == null ? "" : name;
    byte[] other = isAscii(text) ? null : text.getBytes(StandardCharsets.UTF_8);
    int length = name == null ? -1 : other == null ? text.length() : other.length;
    if (length > Short.MAX_VALUE) {
      throw new IllegalArgumentException("a topic name of " + length + " bytes");
    }
    ByteBuffer out = begin(error, length);
    if (other != null) {
      out.put(other);
    } else {
      for (int i = 0; i < length; i++) {
        out.put((byte) text.charAt(i));
      }
    }
    afterName(id, internal, 0);
    end(operations);
  }

  /// Adds a topic that does not exist and is not internal.
  void addMissing(AskedTopics asked, int index) {
    ByteBuffer out = begin(Errors.UNKNOWN_TOPIC_OR_PARTITION, asked.nameLength(index));
    asked.copyName(index, out);
    afterName(Uuid.ZERO_UUID, false, 0);
    end(NO_OPERATIONS);
  }

  /// Up to the bytes of the name, with room for them.
  private ByteBuffer begin(Errors error, int nameLength) {
    boolean compact = version >= FIRST_FLEXIBLE;
    ByteBuffer out =
        take(2 + (compact ? sizeOfUnsignedVarint(nameLength + 1) : 2) + Math.max(0, nameLength));
    out.putShort(error.code());
    if (compact) {
      unsignedVarint(out, nameLength + 1);
    } else {
      out.putShort((short) nameLength);
    }
    return out;
  }

  /// Up to the partitions.
  private void afterName(Uuid id, boolean internal, int partitions) {
    boolean compact = version >= FIRST_FLEXIBLE;
    if (version >= FIRST_WITH_IDS) {
      uuid(take(16), id);
    }
    if (version >= FIRST_WITH_INTERNAL) {
      take(1).put((byte) (internal ? 1 : 0));
    }
    length(take(sizeOfLength(compact, partitions)), compact, partitions);
  }

  private void end(int operations) {
    if (version >= FIRST_WITH_OPERATIONS) {
      take(4).putInt(operations);
    }
    if (version >= FIRST_FLEXIBLE) {
      take(1).put((byte) 0); // tagged fields
    }
    count++;
  }

  private static boolean isAscii(String name) {
    for (int i = 0; i < name.length(); i++) {
      if (name.charAt(i) >= 0x80) {
        return false;
      }
    }
    return true;
  }

  /// Where the next `size` bytes go. What is there already is never copied.
  private ByteBuffer take(int size) {
    ByteBuffer piece = last;
    if (piece == null || piece.remaining() < size) {
      piece =
          ByteBuffer.allocate(
              Math.max(size, Math.clamp(bytes - sharedBytes, LEAST_PIECE, LARGEST_PIECE)));
      pieces.add(piece);
      last = piece;
    }
    bytes += size;
    return piece;
  }

  /// Adds what `others` has, which gets nothing more from now on.
  void append(EncodedTopics others) {
    pieces.addAll(others.pieces);
    last = null;
    count += others.count;
    bytes += others.bytes;
    sharedBytes += others.sharedBytes;
  }

  /// Size of the whole array.
  int size() {
    return sizeOfLength(version >= FIRST_FLEXIBLE, count) + bytes;
  }

  /// Writes the whole array.
  void write(Writable out) {
    if (version >= FIRST_FLEXIBLE) {
      out.writeUnsignedVarint(count + 1);
    } else {
      out.writeInt(count);
    }
    for (ByteBuffer piece : pieces) {
      out.writeByteBuffer(piece.duplicate().flip());
    }
  }
}
