package io.millrace.metadata.limit;

import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.TableRegistry;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The limits of all topics whose names begin with one prefix. Null stands for no limit.
public record PrefixLimit(
    @Nullable Long maxPartitions, @Nullable Integer minReplicas, @Nullable Long maxDiskBytes) {

  private static final String UNSET = "-";

  /// By prefix.
  public static final MetadataTable<String, PrefixLimit> TABLE =
      MetadataTable.of(
          TableRegistry.PREFIX_LIMITS,
          Codec.STRING,
          Codec.fields(
              it ->
                  Stream.of(it.maxPartitions, it.minReplicas, it.maxDiskBytes)
                      .map(value -> Objects.toString(value, UNSET))
                      .toList(),
              fields ->
                  new PrefixLimit(
                      fields[0].equals(UNSET) ? null : Long.valueOf(fields[0]),
                      fields[1].equals(UNSET) ? null : Integer.valueOf(fields[1]),
                      fields[2].equals(UNSET) ? null : Long.valueOf(fields[2]))));
}
