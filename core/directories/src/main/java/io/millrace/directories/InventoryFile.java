package io.millrace.directories;

import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The file format of a [ReplicaInventory]. UTF-8 text, replaced atomically:
///
/// ```
///  1 CHECKSUM                              the version, and the CRC-32C of the other lines in hex
///  PARTITIONS TOPIC_ID TOPIC DIRECTORY     one line per topic and directory; partitions as 0,2,4
/// ```
final class InventoryFile {

  static final String NAME = ".millrace_replicas";

  private record Location(Uuid topicId, String topic, String directory) {}

  private InventoryFile() {}

  static byte[] encode(Map<TopicIdPartition, String> directories) {
    Map<Location, List<Integer>> byLocation = new LinkedHashMap<>();
    directories.forEach((id, directory) ->
        byLocation
            .computeIfAbsent(
                new Location(id.topicId(), id.topic(), directory), _ -> new ArrayList<>())
            .add(id.partition()));
    Map<String, List<Integer>> lines = new TreeMap<>();
    byLocation.forEach((at, partitions) ->
        lines.put(at.topicId + " " + at.topic + " " + at.directory, partitions));
    StringBuilder body = new StringBuilder();
    lines.forEach((rest, partitions) -> {
      Collections.sort(partitions);
      String separator = "";
      for (int partition : partitions) {
        body.append(separator).append(partition);
        separator = ",";
      }
      body.append(' ').append(rest.replace('\n', ' ').replace('\r', ' ')).append('\n');
    });
    return (header(body.toString()) + body).getBytes(StandardCharsets.UTF_8);
  }

  /// The directory of each replica; null if the file is absent, corrupt or of another version.
  static @Nullable Map<TopicIdPartition, String> read(Disk disk, Path directory)
      throws IOException {
    Path file = directory.resolve(NAME);
    String text = disk.exists(file) ? new String(disk.read(file), StandardCharsets.UTF_8) : "";
    String body = text.substring(text.indexOf('\n') + 1);
    if (!text.startsWith(header(body))) {
      return null;
    }
    Map<TopicIdPartition, String> directories = new LinkedHashMap<>();
    for (String line : body.lines().toList()) {
      String[] fields = line.split(" ", 4);
      Uuid topicId = Uuid.fromString(fields[1]);
      for (String partition : fields[0].split(",", -1)) {
        directories.put(
            new TopicIdPartition(topicId, Integer.parseInt(partition), fields[2]), fields[3]);
      }
    }
    return directories;
  }

  private static String header(String body) {
    CRC32C crc = new CRC32C();
    crc.update(body.getBytes(StandardCharsets.UTF_8));
    return "1 " + HexFormat.of().toHexDigits((int) crc.getValue()) + "\n";
  }
}
