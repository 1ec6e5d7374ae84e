package io.millrace.benchmark.floor;

import io.millrace.toolkit.load.wire.Wire;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ResponseHeader;

/// A decoded request. Its records are valid as long as its frame.
record Request(RequestHeader header, ApiMessage body) {
  private static final int API_POSITION = 4;
  private static final int CORRELATION_POSITION = 8;
  private static final int CLIENT_ID_POSITION = 12;

  static ApiKeys api(ByteBuf frame) {
    return ApiKeys.forId(frame.getShort(frame.readerIndex() + API_POSITION));
  }

  static int correlationId(ByteBuf frame) {
    return frame.getInt(frame.readerIndex() + CORRELATION_POSITION);
  }

  /// The frame of a flexible version, with it and `wire` positioned behind the header.
  static ByteBuffer body(ByteBuf frame, Wire wire) {
    ByteBuffer in = frame.nioBuffer().position(CLIENT_ID_POSITION);
    wire.over(in, false).skipString().over(in, true).skipTags();
    return in;
  }

  static Request decode(ByteBuf frame) {
    ByteBuffer bytes = frame.nioBuffer().position(Integer.BYTES);
    RequestHeader header = RequestHeader.parse(bytes);
    ApiMessage body = header.apiKey().messageType.newRequest();
    body.read(new ByteBufferAccessor(bytes), header.apiVersion());
    return new Request(header, body);
  }

  ByteBuf encode(ApiMessage response) {
    ResponseHeader head = header.toResponseHeader();
    var cache = new ObjectSerializationCache();
    int size =
        head.data().size(cache, head.headerVersion()) + response.size(cache, header.apiVersion());
    ByteBuf frame = ByteBufAllocator.DEFAULT.directBuffer(Integer.BYTES + size).writeInt(size);
    var out = new ByteBufferAccessor(frame.nioBuffer(Integer.BYTES, size));
    head.data().write(out, cache, head.headerVersion());
    response.write(out, cache, header.apiVersion());
    return frame.writerIndex(Integer.BYTES + size);
  }
}
