package io.millrace.admin.records.read;

/// A batch whose records nobody gets.
public record UnreadableBatch(int partition, long firstOffset, long lastOffset) {

  /// One sentence, without its full stop.
  public String describe() {
    return "The batch at partition %d, offsets %d to %d is damaged, or exceeds the decompression limit"
        .formatted(partition, firstOffset, lastOffset);
  }
}
