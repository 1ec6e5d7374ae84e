package io.millrace.metadata.link;

import io.millrace.metadata.link.LinkUpdate.Put;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.image.MetadataImage;

/// Values of any length in the [LinkStore], split over the entries `KEY 0`, `KEY 1` and so on.
public final class LongValues {
  private static final int CHUNK_CHARACTERS = 8_000;

  private LongValues() {}

  static boolean exists(MetadataImage image, String table, String key) {
    return LinkStore.get(image, table, chunkKey(key, 0)) != null;
  }

  /// Empty if there is none.
  public static String get(MetadataImage image, String table, String key) {
    StringBuilder value = new StringBuilder();
    for (int index = 0;
        LinkStore.get(image, table, chunkKey(key, index)) instanceof String chunk;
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
      entries.put(chunkKey(key, entries.size()), value.substring(from, to));
      from = to;
    }
    return entries;
  }

  /// Applies only while the stored value is that of the image.
  public static LinkUpdate replace(MetadataImage image, String table, String key, String value) {
    Map<String, String> chunks = entries(key, value);
    int stored = entries(key, get(image, table, key)).size();
    // The first absent chunk is a condition too, so that a longer value is never partly replaced.
    return LinkUpdate.of(
        IntStream.rangeClosed(0, Math.max(stored, chunks.size()))
            .mapToObj(index -> chunkKey(key, index))
            .map(chunk -> Put.of(image, table, chunk, chunks.get(chunk)))
            .toArray(Put[]::new));
  }

  private static String chunkKey(String key, int index) {
    return key + " " + index;
  }
}
