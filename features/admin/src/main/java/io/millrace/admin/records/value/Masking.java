package io.millrace.admin.records.value;

import static java.nio.charset.StandardCharsets.UTF_8;

/// Applies a mask. This is the only place that does: views, searches and exports get its result,
/// which holds no masked data.
final class Masking {

  private Masking() {}

  /// @param complete whether every field was decoded by name. If not, a field rule could miss its
  ///   field, so the whole value is hidden
  static Content apply(Mask mask, Content content, boolean complete) {
    byte[] bytes = content.bytes();
    if (mask.isNone() || bytes == null) {
      return content;
    }
    Form form = content.form();
    int size = content.size();
    var hidden = new Content(form, size, null, null, true, false);
    if (bytes.length < size) {
      return hidden;
    }
    String replacement = mask.insteadOfAll(new String(bytes, UTF_8));
    if (replacement != null) {
      return new Content(form, size, replacement.getBytes(UTF_8), null, true, false);
    }
    byte[] json = complete ? content.json() : null;
    Shown visible =
        json == null ? null : JsonText.of(json, form, mask, false, Content.MAX_CHARACTERS, size);
    if (visible == null || visible.text() == null) {
      return hidden;
    }
    if (form == Form.JSON && !visible.masked()) {
      // No rule matched, and JSON has no bytes outside its fields. Binary formats can have some.
      return content;
    }
    byte[] text = visible.text().getBytes(UTF_8);
    return new Content(form, size, text, text, visible.masked(), false);
  }
}
