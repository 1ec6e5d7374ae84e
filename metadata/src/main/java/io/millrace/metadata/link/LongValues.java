package io.millrace.metadata.link;

import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.image.MetadataImage;

/// Values of any length in the [LinkStore], split over the entries `KEY 0`, `KEY 1` and so on.
public final class LongValues {
  private static final int CHUNK_CHARACTERS = 8_000;

  private LongValues() {}

  /// Empty if there is none.
  public static String get(MetadataImage image, String table, String key) {
    StringBuilder value = new StringBuilder();
    for (int index = 0;
        LinkStore.get(image, table, key + " " + index) instanceof String chunk;
        index++) {
      value.append(chunk);
    }
    return value.toString();
  }

  public static Map<String, String> entries(String key, String value) {
    Map<String, String> entries = new TreeMap<>();
    int from = 0;
    while (from < value.length()) {
      int to = Math.min(value.length(), from + CHUNK_CHARACTERS);
      to += to < value.length() && Character.isLowSurrogate(value.charAt(to)) ? 1 : 0;
      entries.put(key + " " + entries.size(), value.substring(from, to));
      from = to;
    }
    return entries;
  }
}
