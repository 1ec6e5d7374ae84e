package io.millrace.admin.records.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.value.Content;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A record as the editor loads it: exact bytes, since the displayed text is reformatted.
public record RecordDraft(Part key, Part value, List<Header> headers) {

  /// The limit for the key, for the value, and for all header values together.
  private static final int MAX_BYTES = 256 << 10;

  /// @param base64 the stored bytes; null if they are null or locked
  /// @param locked why they cannot be edited: `masked` or `too large`
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Part(@Nullable String base64, @Nullable String locked) {}

  public record Header(String name, Part value) {}

  public static RecordDraft of(StoredRecord record, TopicView view) {
    List<Header> headers = new ArrayList<>();
    int remaining = MAX_BYTES;
    for (StoredRecord.Header header : record.headers()) {
      Part value = part(view.header(header), remaining);
      remaining -= value.base64() == null ? 0 : header.value().size();
      headers.add(new Header(header.name(), value));
    }
    return new RecordDraft(
        part(view.key(record), MAX_BYTES), part(view.value(record), MAX_BYTES), headers);
  }

  private static Part part(Content content, int maxBytes) {
    if (!content.original()) {
      return new Part(null, "masked");
    }
    if (content.size() > maxBytes) {
      return new Part(null, "too large");
    }
    byte[] bytes = content.bytes();
    return new Part(bytes == null ? null : Base64.getEncoder().encodeToString(bytes), null);
  }
}
