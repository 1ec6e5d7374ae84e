package io.millrace.admin.records.value;

import io.millrace.admin.records.read.StoredBytes;
import org.jspecify.annotations.Nullable;

/// Finds out what a value is. Thread-safe.
public record Values(Decoder decoder) {

  /// Decodes and masks a key, value or header.
  ///
  /// @param source null for a header, which has no schema
  /// @param as the format that the user chose; null to detect it. It is ignored under a mask, since
  ///   another format would give the fields other names, or none
  public Content read(
      Decoder.@Nullable Source source, StoredBytes stored, @Nullable Form as, Mask mask) {
    byte[] bytes = stored.bytes();
    if (bytes == null) {
      return new Content(Form.NULL, stored, null);
    }
    Form wanted = mask.isNone() ? as : null;
    if (wanted == Form.TEXT || wanted == Form.HEX) {
      return new Content(wanted, stored, null);
    }
    Decoder.Decoded decoded =
        source == null || stored.isCut() ? null : decoder.decode(source, bytes, wanted);
    if (decoded != null) {
      return Masking.apply(
          mask, new Content(decoded.form(), stored, decoded.json()), decoded.complete());
    }
    Form form = wanted == Form.JSON ? wanted : detect(bytes);
    return Masking.apply(mask, new Content(form, stored, form == Form.JSON ? bytes : null), true);
  }

  private static Form detect(byte[] bytes) {
    if (!Text.isText(bytes)) {
      return Form.HEX;
    }
    return opensJson(bytes) ? Form.JSON : Form.TEXT;
  }

  private static boolean opensJson(byte[] bytes) {
    for (byte each : bytes) {
      if (each != ' ' && each != '\n' && each != '\r' && each != '\t') {
        return each == '{' || each == '[';
      }
    }
    return false;
  }
}
