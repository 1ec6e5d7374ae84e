package io.millrace.benchmark.floor.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ResponseHeader;

/// A decoded request. Its records are valid as long as its frame.
record Request(RequestHeader header, ApiMessage body) {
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
