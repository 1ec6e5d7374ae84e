package io.millrace.benchmark.wire;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.Channels;
import java.util.List;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;

/// A blocking connection with one request in flight.
public final class ControlConnection implements Closeable {
  private static final int MAX_RESPONSE_BYTES = 64 << 20;
  private static final int TIMEOUT_MS = 60_000;

  private final DataInputStream in;
  private final OutputStream out;
  private byte[] buffer = {};

  public ControlConnection(InetSocketAddress address) throws IOException {
    var socket = new Socket(address.getAddress(), address.getPort());
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(TIMEOUT_MS);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    out = socket.getOutputStream();
  }

  public ControlConnection(ByteChannel channel) {
    in = new DataInputStream(Channels.newInputStream(channel));
    out = Channels.newOutputStream(channel);
  }

  /// Records in the response are valid until the next call.
  public ApiMessage ask(ApiKeys api, ApiMessage body) throws IOException {
    out.write(Frames.of(api, body));
    int size = in.readInt();
    if (size < 0 || size > MAX_RESPONSE_BYTES) {
      throw new IOException("a response of " + size + " bytes");
    }
    buffer = size > buffer.length ? new byte[size] : buffer;
    in.readFully(buffer, 0, size);
    var header = new RequestHeader(api, Frames.version(api), Frames.CLIENT_ID, 0);
    return AbstractResponse.parseResponse(ByteBuffer.wrap(buffer, 0, size), header).data();
  }

  public ApiVersionsResponseData versions() throws IOException {
    var request = new ApiVersionsRequestData().setClientSoftwareName(Frames.CLIENT_ID);
    return (ApiVersionsResponseData)
        ask(ApiKeys.API_VERSIONS, request.setClientSoftwareVersion("1"));
  }

  /// Of all topics, as this broker knows them.
  public MetadataResponseData metadata() throws IOException {
    return (MetadataResponseData) ask(ApiKeys.METADATA, new MetadataRequestData().setTopics(null));
  }

  /// The partitions of the topics whose names have this prefix.
  public List<MetadataResponsePartition> partitions(String prefix) throws IOException {
    return metadata().topics().stream()
        .filter(topic -> topic.name().startsWith(prefix))
        .flatMap(topic -> topic.partitions().stream())
        .toList();
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
