package io.millrace.console.records.change;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.records.read.StoredBytes;
import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.value.Content;
import io.millrace.admin.records.value.Form;
import io.millrace.admin.records.value.Mask;
import io.millrace.admin.records.view.TopicView;
import io.millrace.console.records.schema.Framing;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/// Builds the record of a `send` request. Parts that the request does not change keep their bytes.
///
/// | in the request | meaning |
/// |---|---|
/// | `key`, `value` | text, or null |
/// | `key_base64`, `value_base64` | bytes |
/// | `headers` | all headers in order: `{name, value}`, `{name, value_base64}` or `{keep: INDEX}` |
///
/// Text that equals the displayed form of a masked or binary part leaves that part unchanged.
///
/// @param original the record to resend; null for a new record
/// @param view of the topic of the original
public record RecordEdit(@Nullable StoredRecord original, TopicView view) {

  public ProducerRecord<byte[], byte[]> apply(
      JsonNode request, String topic, @Nullable Integer partition) throws CallFailure {
    StoredBytes key =
        original == null
            ? bytes(request, "key")
            : edit(request, "key", original.key(), view.key(original));
    StoredBytes value =
        original == null
            ? bytes(request, "value")
            : edit(request, "value", original.value(), view.value(original));
    var record = new ProducerRecord<>(topic, partition, null, key.bytes(), value.bytes());
    List<StoredRecord.Header> headers = headers(request.path("headers"));
    if (original != null) {
      requireSameSchema("key", view.masks().key(), original.headers(), headers);
      requireSameSchema("value", view.masks().value(), original.headers(), headers);
    }
    headers.forEach(header -> record.headers().add(header.name(), header.value().bytes()));
    return record;
  }

  private List<StoredRecord.Header> headers(JsonNode requested) throws CallFailure {
    List<StoredRecord.Header> stored = original == null ? List.of() : original.headers();
    if (!requested.isArray()) {
      return stored;
    }
    Map<String, Deque<StoredRecord.Header>> byName = new HashMap<>();
    stored.forEach(
        header -> byName.computeIfAbsent(header.name(), _ -> new ArrayDeque<>()).add(header));
    Set<Integer> kept = new HashSet<>();
    List<StoredRecord.Header> headers = new ArrayList<>();
    for (JsonNode header : requested) {
      if (header.has("keep")) {
        int index = header.get("keep").isInt() ? header.get("keep").intValue() : -1;
        if (index < 0 || index >= stored.size() || !kept.add(index)) {
          throw CallFailure.badRequest(
              "keep takes the index of an original header, each index once");
        }
        headers.add(stored.get(index));
      } else if (header.hasNonNull("name")) {
        String name = header.get("name").asText();
        StoredRecord.Header before = byName.getOrDefault(name, new ArrayDeque<>()).poll();
        StoredBytes value =
            before == null || !header.has("value")
                ? bytes(header, "value")
                : edit(header, "value", before.value(), view.header(before));
        headers.add(new StoredRecord.Header(name, value));
      } else {
        throw CallFailure.badRequest("A header needs a name");
      }
    }
    return headers;
  }

  private static StoredBytes edit(
      JsonNode request, String name, StoredBytes stored, Content visible) throws CallFailure {
    if (!request.has(name) && !request.has(name + "_base64")) {
      return stored;
    }
    String text = request.path(name).textValue();
    if (text != null
        && (visible.masked() || (visible.form() != Form.TEXT && visible.form() != Form.JSON))) {
      if (text.equals(visible.text())
          || text.equals(visible.show(true, text.length() + 3).text())) {
        return stored;
      }
      if (visible.masked() && text.contains(Mask.DOTS)) {
        throw CallFailure.badRequest(
            "The "
                + name
                + " contains a mask placeholder. Replace all of it, or leave it unchanged");
      }
    }
    return bytes(request, name);
  }

  private static StoredBytes bytes(JsonNode request, String name) throws CallFailure {
    if (request.hasNonNull(name + "_base64")) {
      try {
        return StoredBytes.of(Base64.getDecoder().decode(request.get(name + "_base64").asText()));
      } catch (IllegalArgumentException _) {
        throw CallFailure.badRequest(name + "_base64 is not valid Base64");
      }
    }
    if (request.path(name).isContainerNode()) {
      throw CallFailure.badRequest(name + " must be a string or null");
    }
    return request.hasNonNull(name) ? StoredBytes.of(request.get(name).asText()) : StoredBytes.NULL;
  }

  /// Under another schema, a masked field could get a name that no rule covers.
  private static void requireSameSchema(
      String part, Mask mask, List<StoredRecord.Header> before, List<StoredRecord.Header> after)
      throws CallFailure {
    if (!mask.isNone() && !schemaHeaders(part, before).equals(schemaHeaders(part, after))) {
      throw new CallFailure(403, "The schema headers of a masked " + part + " cannot be changed");
    }
  }

  private static List<String> schemaHeaders(String part, List<StoredRecord.Header> headers) {
    return headers.stream()
        .filter(header -> Framing.isSchemaHeader(part, header.name()))
        .map(header -> header.name() + Arrays.toString(header.value().bytes()))
        .toList();
  }
}
