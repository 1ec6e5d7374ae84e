package io.millrace.sharing.letter;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.log.format.BatchHeader;
import io.millrace.sharing.window.DeliveryRange;
import io.millrace.sharing.window.ShareSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// One record batch of dead letters, with Kafka's headers and the topic id.
///
/// @param lastOffset the offset of the last original record that has a letter in the batch
/// @param incomplete the number of letters without the copy that the group requests
record DeadLetterBatch(MemoryRecords records, long lastOffset, int incomplete) {
  private static final String PREFIX = "__dlq.errors.";

  /// Builds letters for as many offsets as fit, and at least one. A letter that is too large by
  /// itself gets only those headers. Blocks.
  static DeadLetterBatch build(DeadLetterSender.Letters letters, int maxBytes, long nowMs)
      throws IOException {
    ShareSettings settings = letters.settings();
    boolean copies = settings.copyRecord() || settings.queue().copyHeaders();
    int capacity = maxBytes - BatchHeader.SIZE;
    List<SimpleRecord> batch = new ArrayList<>();
    long bytes = 0;
    long last = -1;
    int incomplete = 0;
    try (OriginalRecords originals = new OriginalRecords(letters.source(), capacity)) {
      for (DeliveryRange range : letters.ranges()) {
        for (long offset = range.first(); offset <= range.last(); offset++) {
          SimpleRecord plain =
              new SimpleRecord(nowMs, (byte[]) null, null, headers(letters, range, offset));
          SimpleRecord original = copies ? originals.read(offset) : null;
          SimpleRecord full = original == null ? plain : copy(original, plain, settings);
          boolean copied = original != null && size(full, 0) <= capacity;
          SimpleRecord letter = copied ? full : plain;
          bytes += size(letter, batch.size());
          if (bytes > capacity && !batch.isEmpty()) {
            return of(batch, last, incomplete);
          }
          batch.add(letter);
          last = offset;
          if (copies && !copied) {
            incomplete++;
          }
        }
      }
    } catch (IOException e) {
      if (batch.isEmpty()) {
        throw e;
      }
    }
    return of(batch, last, incomplete);
  }

  private static DeadLetterBatch of(List<SimpleRecord> batch, long lastOffset, int incomplete) {
    return new DeadLetterBatch(
        MemoryRecords.withRecords(Compression.NONE, batch.toArray(SimpleRecord[]::new)),
        lastOffset,
        incomplete);
  }

  private static SimpleRecord copy(
      SimpleRecord original, SimpleRecord plain, ShareSettings settings) {
    Stream<Header> kept =
        Stream.of(original.headers())
            .filter(it -> settings.queue().copyHeaders() && !it.key().startsWith(PREFIX));
    SimpleRecord content = settings.copyRecord() ? original : plain;
    return new SimpleRecord(
        plain.timestamp(),
        content.key(),
        content.value(),
        Stream.concat(kept, Stream.of(plain.headers())).toArray(Header[]::new));
  }

  private static Header[] headers(
      DeadLetterSender.Letters letters, DeliveryRange range, long offset) {
    return new Header[] {
      header("topic", letters.source().id().topic()),
      header("topic.id", letters.source().id().topicId()),
      header("partition", letters.source().id().partition()),
      header("offset", offset),
      header("group", letters.group()),
      header("delivery.count", range.deliveries()),
      header(
          "message",
          range.rejected()
              ? "Offset rejected by client."
              : "Offset delivery count exceeded the threshold.")
    };
  }

  private static Header header(String name, Object value) {
    return new RecordHeader(PREFIX + name, value.toString().getBytes(UTF_8));
  }

  private static int size(SimpleRecord letter, int index) {
    return DefaultRecord.sizeInBytes(index, 0, letter.key(), letter.value(), letter.headers());
  }
}
