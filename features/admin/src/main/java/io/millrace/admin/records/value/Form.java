package io.millrace.admin.records.value;

import com.fasterxml.jackson.annotation.JsonValue;
import io.millrace.admin.client.CallFailure;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// How a value is written down.
public enum Form {
  JSON,
  TEXT,
  HEX,
  AVRO,
  PROTOBUF,
  /// There is none: a tombstone, where keys are compacted.
  NULL;

  @JsonValue
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// What a visitor chose; null where it is to be guessed.
  public static @Nullable Form chosen(@Nullable String word) throws CallFailure {
    if (word == null || word.isEmpty()) {
      return null;
    }
    for (Form form : values()) {
      if (form != NULL && form.word().equals(word)) {
        return form;
      }
    }
    throw CallFailure.badRequest("A value can be shown as json, text, hex, avro or protobuf");
  }
}
