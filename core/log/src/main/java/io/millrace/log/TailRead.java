package io.millrace.log;

import io.millrace.runtime.DiskFile;
import io.millrace.runtime.Invariant;
import org.jspecify.annotations.Nullable;

/// The reusable result of [PartitionLog#readTail]: whole batches that were appended a moment ago.
/// Each successful read takes a reference to the file, which the reader releases or hands to a
/// [io.millrace.runtime.Connection].
public final class TailRead {

  private @Nullable DiskFile file;
  private int position;
  private int length;
  private long nextOffset;

  void set(DiskFile file, int position, int length, long nextOffset) {
    this.file = file;
    this.position = position;
    this.length = length;
    this.nextOffset = nextOffset;
  }

  public DiskFile file() {
    return Invariant.present(file, "a successful read");
  }

  public int position() {
    return position;
  }

  public int length() {
    return length;
  }

  /// The offset after the last batch.
  public long nextOffset() {
    return nextOffset;
  }
}
