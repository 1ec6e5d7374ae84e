package io.millrace.admin.link;

import io.millrace.admin.api.JsonCodecs;
import io.millrace.admin.link.LinkReport.SavedTail;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.TableRegistry;

/// The links' tables for readers that must not depend on the feature.
public final class StoredLinks {
  /// Only one field of a row, so it must not be written back.
  public record Definition(LinkSpec spec) {}

  /// By link name.
  public static final MetadataTable<String, Definition> LINKS =
      MetadataTable.of(TableRegistry.LINKS, Codec.STRING, JsonCodecs.of(Definition.class));

  /// The links of other clusters that have this cluster as their source.
  public static final MetadataTable<String, Definition> MIRRORS =
      MetadataTable.of(TableRegistry.MIRRORS, Codec.STRING, JsonCodecs.of(Definition.class));

  /// The ranges of records that any link has moved to side topics.
  public static final MetadataTable<String, SavedTail> TAILS =
      MetadataTable.of(TableRegistry.TAILS, Codec.STRING, JsonCodecs.of(SavedTail.class));

  private StoredLinks() {}
}
