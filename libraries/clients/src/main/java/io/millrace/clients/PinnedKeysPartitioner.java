package io.millrace.clients;

import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.common.config.ConfigException;

/// Sends the keys of a file to the partitions that the file names, each key whole. The file is
/// `millrace.placement.file`, as `millrace topic hot TOPIC --plan N` prints it:
///
/// ```
/// topics=flights,airports
/// key.DFW=0
/// ```
///
/// Other keys go where the Java client puts them, and so do all keys of other topics. Records
/// without a key go as [LoadAwarePartitioner] sends them.
///
/// Order: within a key it is kept. It breaks once when a key gets another place: its older records
/// stay in the old partition. All producers of a topic need the same file, and so do topics that
/// are joined with it.
public final class PinnedKeysPartitioner extends LoadAwarePartitioner {

  /// The setting that names the file.
  public static final String FILE = "millrace.placement.file";

  private static final String KEY = "key.";
  private static final String BYTE_ORDER_MARK = "\ufeff";

  private final Set<String> topics = new HashSet<>();
  private final Map<ByteBuffer, Integer> places = new HashMap<>();

  @Override
  public void configure(Map<String, ?> configs) {
    Object file = configs.get(FILE);
    if (file == null) {
      throw new ConfigException(
          FILE + " is missing: the file that millrace topic hot --plan prints");
    }
    Properties lines = new Properties();
    try {
      String text = Files.readString(Path.of(file.toString()));
      lines.load(new StringReader(text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text));
    } catch (IOException | IllegalArgumentException e) {
      throw new ConfigException(FILE, file, "cannot be read: " + e);
    }
    for (String name : lines.stringPropertyNames()) {
      String value = lines.getProperty(name).trim();
      if (name.equals("topics")) {
        for (String topic : value.split(",")) {
          topics.add(topic.trim());
        }
      } else if (name.startsWith(KEY)) {
        pin(file, name, value);
      } else {
        throw new ConfigException(
            FILE, file, "has the unknown property " + name + "; only topics and key.* are allowed");
      }
    }
    if (topics.isEmpty()) {
      throw new ConfigException(FILE, file, "has no line topics=");
    }
  }

  private void pin(Object file, String name, String value) {
    try {
      int partition = Integer.parseInt(value);
      if (partition < 0) {
        throw new IllegalArgumentException("invalid partition number " + value);
      }
      places.put(KeyText.bytes(name.substring(KEY.length())), partition);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(FILE, file, "has a wrong line " + name + "=" + value + ": " + e);
    }
  }

  /// A place that the topic does not have is none.
  @Override
  int place(String topic, byte[] key, int partitions) {
    Integer pinned = topics.contains(topic) ? places.get(ByteBuffer.wrap(key)) : null;
    return pinned != null && pinned < partitions ? pinned : super.place(topic, key, partitions);
  }
}
