package io.millrace.metadata.table;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.image.MetadataImage;

/// A [MetadataTable] for values that may exceed the 32 KB of a row. Each is split over the rows
/// `KEY 0`, `KEY 1` and so on. An absent value has no rows, and is decoded from the empty text.
public final class ChunkedTable<K, V> {
  private static final int CHUNK_CHARACTERS = 8_000;

  private final MetadataTable<String, String> chunks;
  private final Codec<K> keys;
  private final Codec<V> values;

  private ChunkedTable(MetadataTable<String, String> chunks, Codec<K> keys, Codec<V> values) {
    this.chunks = chunks;
    this.keys = keys;
    this.values = values;
  }

  public static <K, V> ChunkedTable<K, V> of(TableRegistry table, Codec<K> keys, Codec<V> values) {
    return new ChunkedTable<>(MetadataTable.of(table, Codec.STRING, Codec.STRING), keys, values);
  }

  /// See [MetadataTable#within].
  public ChunkedTable<K, V> within(String part) {
    return new ChunkedTable<>(chunks.within(part), keys, values);
  }

  public V get(MetadataImage image, K key) {
    return values.decode(text(image, key));
  }

  public boolean contains(MetadataImage image, K key) {
    return chunks.contains(image, chunkKey(key, 0));
  }

  /// Equal for equal values, without decoding them.
  public Object version(MetadataImage image, K key) {
    return text(image, key);
  }

  public int storedLength(MetadataImage image, K key) {
    return text(image, key).length();
  }

  /// That of the value that the puts write.
  public static int storedLength(List<Put> puts) {
    return puts.stream().mapToInt(put -> put.value() instanceof String it ? it.length() : 0).sum();
  }

  public List<K> keys(MetadataImage image) {
    return chunks.parts(image).stream().map(keys::decode).toList();
  }

  /// Applies only while the stored value is that of the image.
  public List<Put> put(MetadataImage image, K key, V value) {
    String text = values.encode(value);
    List<Put> puts = new ArrayList<>();
    int from = 0;
    while (from < text.length()) {
      int to = Math.min(text.length(), from + CHUNK_CHARACTERS);
      to += to < text.length() && Character.isLowSurrogate(text.charAt(to)) ? 1 : 0;
      puts.add(chunks.put(image, chunkKey(key, puts.size()), text.substring(from, to)));
      from = to;
    }
    // The first absent chunk is a condition too, so that a longer value is never partly replaced.
    do {
      puts.add(chunks.put(image, chunkKey(key, puts.size()), null));
    } while (puts.getLast().changesRow());
    return puts;
  }

  public List<Put> remove(MetadataImage image, K key) {
    return chunks.within(keys.encode(key)).replaceAll(image, Map.of());
  }

  /// Those of the puts that change a chunk, and the removals of all other chunks.
  public List<Put> retainOnly(MetadataImage image, List<Put> puts) {
    return chunks.retainOnly(image, puts);
  }

  private String text(MetadataImage image, K key) {
    var text = new StringBuilder();
    for (int index = 0; chunks.get(image, chunkKey(key, index)) instanceof String chunk; index++) {
      text.append(chunk);
    }
    return text.toString();
  }

  private String chunkKey(K key, int index) {
    return keys.encode(key) + " " + index;
  }
}
