package io.millrace.benchmark.floor;

import io.millrace.benchmark.wire.Frames;
import io.millrace.runtime.CacheLines;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SocketChannel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.jspecify.annotations.Nullable;

/// One connection: a read, a write to the file for each batch, and one send for all answers.
/// Records leave by `sendfile`. Fields lie where the load's frames have them.
final class FloorConnection {
  private static final int HEADER_BYTES = 11 + Frames.CLIENT_ID.length();
  private static final int PRODUCE_TOPIC = HEADER_BYTES + 8;
  private static final int FETCH_TOPIC = HEADER_BYTES + 22;

  /// The length of a compact array of one element.
  private static final byte ONE = 2;

  private static final byte EMPTY = 1;

  /// No tagged fields, or null.
  private static final byte NONE = 0;

  /// Behind the records: no tagged fields of partition, topic and answer.
  private static final byte[] FETCH_END = new byte[3];

  private final SocketChannel socket;
  private final FloorTopics topics;
  private final ByteBuffer in = CacheLines.allocate(256 * 1024);
  private final ByteBuffer out = ByteBuffer.allocateDirect(16 * 1024);

  // What is left to send of a fetch, of which the load has one in flight.
  private @Nullable FileChannel records;
  private long position;
  private long end;

  FloorConnection(SocketChannel socket, FloorTopics topics) {
    this.socket = socket;
    this.topics = topics;
  }

  /// Returns false where the client has gone.
  boolean receive() throws IOException {
    if (socket.read(in) < 0) {
      return false;
    }
    in.flip();
    while (in.remaining() >= Integer.BYTES
        && in.remaining() - Integer.BYTES >= in.getInt(in.position())) {
      int size = in.getInt();
      answer(in.slice(in.position(), size));
      in.position(in.position() + size);
    }
    in.compact();
    return true;
  }

  private void answer(ByteBuffer frame) throws IOException {
    int start = out.putInt(0).position();
    short api = frame.getShort(0);
    int later = 0;
    if (api == ApiKeys.PRODUCE.id) {
      produce(frame);
    } else if (api == ApiKeys.FETCH.id) {
      later = fetch(frame);
    } else {
      out.put(topics.answer(frame));
    }
    out.putInt(start - Integer.BYTES, out.position() - start + later);
  }

  private void produce(ByteBuffer frame) throws IOException {
    out.putInt(frame.getInt(4)).put(NONE);
    FloorLog log = partition(frame.position(PRODUCE_TOPIC));
    int length = new ByteBufferAccessor(frame).readUnsignedVarint() - 1;
    out.putLong(log.append(frame.slice(frame.position(), length))).putLong(-1).putLong(0);
    out.put(EMPTY).put(NONE).put(NONE).put(NONE).putInt(0).put(NONE);
  }

  /// Returns the bytes of the answer that [#send] adds.
  private int fetch(ByteBuffer frame) {
    out.putInt(frame.getInt(4)).put(NONE).putInt(0).putShort((short) 0).putInt(0);
    FloorLog log = partition(frame.position(FETCH_TOPIC));
    long offset = frame.getLong(frame.position() + Integer.BYTES);
    int length = log.bytesFrom(offset);
    out.putLong(log.end()).putLong(log.end()).putLong(0).put(NONE).putInt(-1);
    new ByteBufferAccessor(out).writeUnsignedVarint(length + 1);
    records = log.file();
    position = log.position(offset);
    end = position + length;
    return length + FETCH_END.length;
  }

  /// Reads topic and partition, and names them in the answer, without an error.
  private FloorLog partition(ByteBuffer frame) {
    long most = frame.getLong();
    long least = frame.getLong();
    int index = frame.position(frame.position() + 1).getInt();
    out.put(ONE).putLong(most).putLong(least).put(ONE).putInt(index).putShort((short) 0);
    return topics.log(new Uuid(most, least), index);
  }

  /// Returns whether the socket has taken everything.
  boolean send() throws IOException {
    socket.write(out.flip());
    if (out.compact().position() > 0) {
      return false;
    }
    if (records == null) {
      return true;
    }
    position += records.transferTo(position, end - position, socket);
    if (position < end) {
      return false;
    }
    records = null;
    out.put(FETCH_END);
    return send();
  }
}
