package io.millrace.linking.cut;

import io.millrace.metadata.table.ChunkedTable;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.TableRegistry;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The closed cut of a cluster link in one log.
///
/// @param offset a failover truncates before the first COMMIT marker at or above it. A log without
///   transactions therefore loses nothing, however old this cut is
/// @param stableOffset a failover changes nothing that `read_committed` returns below it
/// @param resumeOffset where reading continues after a restart: before all transactions open at the
///   cut
/// @param committing the producers whose open transactions a failover commits; it aborts the others
public record PartitionCut(
    long offset, long stableOffset, long resumeOffset, List<Long> committing) {

  /// This entry exists once a failover has chosen the cut.
  public static final String FINAL = "final";

  /// A link's cuts by partition. The key is a mirror's topic id, or a slash and another topic's
  /// name.
  public static ChunkedTable<String, Map<Integer, PartitionCut>> table(String link) {
    return ChunkedTable.of(
            TableRegistry.CUTS,
            Codec.STRING,
            new Codec<>(PartitionCut::format, PartitionCut::parse))
        .within(link);
  }

  public static PartitionCut at(long offset) {
    return new PartitionCut(offset, offset, offset, List.of());
  }

  /// For each partition: its index, the offset, the distances of the two other offsets from it, and
  /// the producer ids. Spaces separate the numbers, and semicolons the partitions.
  private static String format(Map<Integer, PartitionCut> topic) {
    StringJoiner text = new StringJoiner(";");
    topic.forEach((index, cut) ->
        text.add(
            Stream.concat(
                    Stream.of(
                        (long) index,
                        cut.offset,
                        cut.offset - cut.stableOffset,
                        cut.offset - cut.resumeOffset),
                    cut.committing.stream())
                .map(String::valueOf)
                .collect(Collectors.joining(" "))));
    return text.toString();
  }

  private static Map<Integer, PartitionCut> parse(String text) {
    Map<Integer, PartitionCut> topic = new TreeMap<>();
    for (String partition : text.isEmpty() ? new String[0] : text.split(";", -1)) {
      List<Long> fields = Arrays.stream(partition.split(" ", -1)).map(Long::valueOf).toList();
      long offset = fields.get(1);
      topic.put(
          fields.getFirst().intValue(),
          new PartitionCut(
              offset,
              offset - fields.get(2),
              offset - fields.get(3),
              fields.subList(4, fields.size())));
    }
    return topic;
  }
}
