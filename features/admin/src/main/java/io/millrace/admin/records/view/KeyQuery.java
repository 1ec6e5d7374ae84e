package io.millrace.admin.records.view;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Builds the search query that finds a key, whatever its bytes are.
public final class KeyQuery {
  /// A longer key may exceed the length of a query.
  private static final int MAX_BYTES = 1_900;

  private static final Pattern BARE = Pattern.compile("(?!0x)[\\w.:@/-]+");

  private KeyQuery() {}

  /// Null if the key is null or too long.
  public static @Nullable String of(byte @Nullable [] key) {
    if (key == null || key.length > MAX_BYTES) {
      return null;
    }
    String text = new String(key, StandardCharsets.UTF_8);
    if (text.chars().anyMatch(it -> Character.isISOControl(it) || it == 0xfffd)) {
      return "key:0x" + HexFormat.of().formatHex(key);
    }
    return BARE.matcher(text).matches()
        ? "key:" + text
        : "key:\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
  }
}
