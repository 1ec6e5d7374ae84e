package io.millrace.metadata.table;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Typed access to a table of the [TableRegistry]. It holds no rows: each call reads an image, and
/// decodes only its result. Collections are in the order of the stored keys.
///
/// A change is a [Put], which the controller applies only if the row is still as in that image.
public final class MetadataTable<K, V> {
  private final TableRegistry table;
  private final String prefix;
  private final String storedPrefix;
  private final Codec<K> keys;
  private final Codec<V> values;

  private MetadataTable(TableRegistry table, String prefix, Codec<K> keys, Codec<V> values) {
    this.table = table;
    this.prefix = prefix;
    this.storedPrefix = TableRegistry.storedName(prefix);
    this.keys = keys;
    this.values = values;
  }

  public static <K, V> MetadataTable<K, V> of(TableRegistry table, Codec<K> keys, Codec<V> values) {
    return new MetadataTable<>(table, "", keys, values);
  }

  /// The rows whose stored keys begin with this part, such as a link's name. `K` is the rest.
  public MetadataTable<K, V> within(String part) {
    return new MetadataTable<>(table, prefix + part + " ", keys, values);
  }

  /// The first parts of the keys, for [#within].
  public List<String> parts(MetadataImage image) {
    return stored(image).keySet().stream().map(key -> key.split(" ", 2)[0]).distinct().toList();
  }

  public @Nullable V get(MetadataImage image, K key) {
    return text(image, key) instanceof String text ? values.decode(text) : null;
  }

  /// Reads the controller's state, which is ahead of all images.
  ///
  /// @param topicConfigs by topic name
  public @Nullable V get(Function<String, Map<String, String>> topicConfigs, K key) {
    return put(key, null).current(topicConfigs) instanceof String text ? values.decode(text) : null;
  }

  public V getOrDefault(MetadataImage image, K key, V absent) {
    return text(image, key) instanceof String text ? values.decode(text) : absent;
  }

  public boolean contains(MetadataImage image, K key) {
    return text(image, key) != null;
  }

  /// Compares the stored text, without decoding it.
  public boolean contains(MetadataImage image, K key, V value) {
    return values.encode(value).equals(text(image, key));
  }

  /// Equal for equal rows, without decoding them. Null if there is no row.
  public @Nullable Object version(MetadataImage image, K key) {
    return text(image, key);
  }

  public List<K> keys(MetadataImage image) {
    return stored(image).keySet().stream().map(keys::decode).toList();
  }

  /// The keys that have this value.
  public List<K> keys(MetadataImage image, V value) {
    String text = values.encode(value);
    return stored(image).entrySet().stream()
        .filter(row -> row.getValue().equals(text))
        .map(row -> keys.decode(row.getKey()))
        .toList();
  }

  public List<V> values(MetadataImage image) {
    return stored(image).values().stream().map(values::decode).toList();
  }

  public SequencedMap<K, V> rows(MetadataImage image) {
    return rows(table.configs(image));
  }

  /// @param configs those of the table's [resource][TableRegistry#resourceName]
  public SequencedMap<K, V> rows(Map<String, String> configs) {
    SequencedMap<K, V> rows = new LinkedHashMap<>();
    stored(configs).forEach((key, text) -> rows.put(keys.decode(key), values.decode(text)));
    return rows;
  }

  /// @param value null removes the row
  public Put put(MetadataImage image, K key, @Nullable V value) {
    return putText(image, keys.encode(key), encode(value));
  }

  /// Expects that the row does not exist. With a null value, it is only that condition.
  public Put put(K key, @Nullable V value) {
    return new Put(table.tableName(), prefix + keys.encode(key), null, encode(value));
  }

  /// Makes an update conditional on a row, or on its absence.
  public Put unchanged(MetadataImage image, K key) {
    return putText(image, keys.encode(key), text(image, key));
  }

  public List<Put> removeIf(MetadataImage image, Predicate<K> isObsolete) {
    return stored(image).keySet().stream()
        .filter(key -> isObsolete.test(keys.decode(key)))
        .map(key -> putText(image, key, null))
        .toList();
  }

  /// The changes that leave exactly these rows.
  public List<Put> replaceAll(MetadataImage image, Map<K, V> rows) {
    return retainOnly(
        image, rows.entrySet().stream().map(it -> put(image, it.getKey(), it.getValue())).toList());
  }

  /// Those of the puts that change a row, and the removals of all other rows.
  List<Put> retainOnly(MetadataImage image, List<Put> puts) {
    SortedMap<String, Put> changes = new TreeMap<>();
    stored(image).keySet().forEach(key -> changes.put(prefix + key, putText(image, key, null)));
    puts.forEach(put -> changes.put(put.key(), put));
    return changes.values().stream().filter(Put::changesRow).toList();
  }

  private @Nullable String encode(@Nullable V value) {
    return value == null ? null : values.encode(value);
  }

  private Put putText(MetadataImage image, String key, @Nullable String text) {
    return new Put(
        table.tableName(), prefix + key, table.configs(image).get(storedPrefix + key), text);
  }

  private @Nullable String text(MetadataImage image, K key) {
    Map<String, String> configs = table.configs(image);
    return configs.isEmpty() ? null : configs.get(storedPrefix + keys.encode(key));
  }

  private SortedMap<String, String> stored(MetadataImage image) {
    return stored(table.configs(image));
  }

  private SortedMap<String, String> stored(Map<String, String> configs) {
    SortedMap<String, String> rows = new TreeMap<>();
    configs.forEach((name, text) -> {
      if (name.startsWith(storedPrefix)) {
        rows.put(name.substring(storedPrefix.length()), text);
      }
    });
    return rows;
  }
}
