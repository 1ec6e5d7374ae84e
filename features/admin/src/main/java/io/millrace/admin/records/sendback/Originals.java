package io.millrace.admin.records.sendback;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.records.read.Reach;
import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.read.TopicReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the records that dead letters without key and value refer to. Share groups write such
/// letters by default.
final class Originals implements AutoCloseable {
  private final TopicReader letters;
  private final SendBack.CopyCheck right;
  private @Nullable TopicReader reader;

  Originals(TopicReader letters, SendBack.CopyCheck right) {
    this.letters = letters;
    this.right = right;
  }

  /// Returns the original of a header-only letter, and any other letter itself.
  StoredRecord resolve(StoredRecord letter, String destination) throws CallFailure, IOException {
    List<StoredRecord.Header> headers = letter.headers();
    Origin origin = Origin.referencedBy(letter);
    if (origin == null) {
      return letter;
    }
    right.require(origin.topic(), destination);
    long offset = Origin.shareOffset(headers);
    List<StoredRecord> found = new ArrayList<>();
    try {
      // In a re-created topic, the offset belongs to an unrelated record.
      if (offset >= 0
          && origin.partition() >= 0
          && !Origin.hasOtherTopicId(headers, readerOf(origin.topic()).layout().id())) {
        readerOf(origin.topic())
            .readWhole(
                new TopicReader.Range(origin.partition(), offset, offset + 1),
                Reach.WHOLE,
                found::add);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CallFailure(503, "Stopped");
    }
    if (found.isEmpty() || found.getFirst().aborted()) {
      throw new CallFailure(
          409,
          "The dead letter at partition "
              + letter.partition()
              + ", offset "
              + letter.offset()
              + " has only headers, and its original record "
              + (found.isEmpty() ? "no longer exists" : "was aborted")
              + ". A query with p: and o: can leave it out");
    }
    return found.getFirst();
  }

  private TopicReader readerOf(String topic) throws CallFailure, InterruptedException {
    if (reader == null || !reader.layout().topic().equals(topic)) {
      close();
      reader = letters.openOther(topic);
    }
    return reader;
  }

  @Override
  public void close() {
    if (reader != null) {
      reader.close();
      reader = null;
    }
  }
}
