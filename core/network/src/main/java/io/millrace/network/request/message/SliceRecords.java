package io.millrace.network.request.message;

import io.millrace.runtime.Connection;
import io.millrace.runtime.FileSlice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.RecordsSend;

/// Record batches in a response that are sent from log files, without entering the heap. Holds file
/// references until it is written or released.
public final class SliceRecords implements BaseRecords {
  private final List<FileSlice> slices = new ArrayList<>(1);
  private int size;

  /// Appends a part of `source`. The caller keeps its own reference.
  public void add(FileSlice source, long position, int length) {
    size += length;
    FileSlice last = slices.isEmpty() ? null : slices.getLast();
    if (last != null
        && last.file() == source.file()
        && last.position() + last.length() == position) {
      slices.set(
          slices.size() - 1,
          new FileSlice(last.file(), last.position(), last.length() + length, last.recent()));
    } else {
      source.file().retain();
      slices.add(new FileSlice(source.file(), position, length, source.recent()));
    }
  }

  @Override
  public int sizeInBytes() {
    return size;
  }

  @Override
  public RecordsSend<? extends BaseRecords> toSend() {
    throw new UnsupportedOperationException("written by SliceRecords.encode");
  }

  /// Idempotent.
  public void release() {
    slices.forEach(FileSlice::release);
    slices.clear();
  }

  /// The instances in a response.
  public static List<SliceRecords> in(ApiMessage response) {
    if (response.apiKey() != ApiKeys.SHARE_FETCH.id) {
      return List.of();
    }
    List<SliceRecords> found = new ArrayList<>();
    for (var topic : ((ShareFetchResponseData) response).responses()) {
      for (var partition : topic.partitions()) {
        if (partition.records() instanceof SliceRecords records) {
          found.add(records);
        }
      }
    }
    return found;
  }

  /// Queues a frame on `out`, with its slices between the other fields.
  ///
  /// @param fieldBytes the size of the frame without the slices
  public static void encode(Connection out, int fieldBytes, Consumer<Writable> frame) {
    ByteBuffer fields = ByteBuffer.allocate(fieldBytes);
    frame.accept(
        new ByteBufferAccessor(fields) {
          @Override
          public void writeRecords(BaseRecords records) {
            if (records instanceof SliceRecords sliced) {
              drain(fields, out);
              while (!sliced.slices.isEmpty()) {
                out.write(sliced.slices.removeFirst());
              }
            } else {
              super.writeRecords(records);
            }
          }
        });
    drain(fields, out);
  }

  private static void drain(ByteBuffer fields, Connection out) {
    out.reserve(fields.position()).put(fields.flip());
    out.commit();
    fields.clear();
  }
}
