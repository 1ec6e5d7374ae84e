package io.millrace.metadata.link;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Tables of strings in the metadata log. A table is the configuration of a topic resource whose
/// name no topic can have, so clients can neither read nor change it, and the log keeps Kafka's
/// format. Only a [LinkUpdate] writes to it.
public final class LinkStore {
  /// Links as JSON, by name.
  public static final String LINKS_TABLE = "links";

  /// The ranges of records that were moved to side topics, as JSON.
  public static final String TAILS_TABLE = "tails";

  /// The links of other clusters that have this cluster as their source, as JSON.
  public static final String MIRRORS_TABLE = "mirrors";

  /// The link epoch of this cluster's last demotion, by link name.
  public static final String DEMOTIONS_TABLE = "demotions";

  /// The key of the lease by topic id.
  public static final String LEASED_TABLE = "leased";

  private static final String PREFIX = "/link/";

  private LinkStore() {}

  public static @Nullable String get(MetadataImage image, String table, String key) {
    return entries(image, table).get(storedName(key));
  }

  public static SortedMap<String, String> table(MetadataImage image, String table) {
    SortedMap<String, String> rows = new TreeMap<>();
    entries(image, table).forEach((key, value) -> rows.put(key.substring(PREFIX.length()), value));
    return rows;
  }

  public static boolean isEmpty(MetadataImage image, String table) {
    return entries(image, table).isEmpty();
  }

  public static boolean isChanged(MetadataDelta delta, String table) {
    return delta.configsDelta() != null
        && delta.configsDelta().changes().containsKey(resource(table));
  }

  /// The resource name of a table, or the setting name of a key.
  public static String storedName(String name) {
    return PREFIX + name;
  }

  public static boolean isStoredName(String name) {
    return name.startsWith(PREFIX);
  }

  /// Another object after each change of the table; null while the table is empty.
  public static @Nullable Object version(MetadataImage image, String table) {
    return image.configs().resourceData().get(resource(table));
  }

  private static Map<String, String> entries(MetadataImage image, String table) {
    return image.configs().configMapForResource(resource(table));
  }

  private static ConfigResource resource(String table) {
    return new ConfigResource(ConfigResource.Type.TOPIC, storedName(table));
  }
}
