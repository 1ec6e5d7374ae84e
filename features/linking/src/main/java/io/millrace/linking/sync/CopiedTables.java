package io.millrace.linking.sync;

import io.millrace.admin.api.JsonCodecs;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.table.CleanupRule;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.Put;
import io.millrace.metadata.table.TableRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.image.MetadataImage;

/// The ledger's two tables for one kind of item: ACLs, quotas or group settings. An item's key is
/// its JSON, which is also its form in a baseline.
public record CopiedTables<T>(TableRegistry copied, TableRegistry notCopied, Codec<T> items) {
  static final CopiedTables<AclSync.Acl> ACLS =
      new CopiedTables<>(
          TableRegistry.ACLS, TableRegistry.UNCOPIED_ACLS, JsonCodecs.of(AclSync.Acl.class));
  static final CopiedTables<QuotaSync.Quota> QUOTAS =
      new CopiedTables<>(
          TableRegistry.QUOTAS,
          TableRegistry.UNCOPIED_QUOTAS,
          JsonCodecs.of(QuotaSync.Quota.class));
  static final CopiedTables<GroupSettingsSync.Setting> GROUP_SETTINGS =
      new CopiedTables<>(
          TableRegistry.GROUP_SETTINGS,
          TableRegistry.UNCOPIED_GROUP_SETTINGS,
          JsonCodecs.of(GroupSettingsSync.Setting.class));

  /// Why an item of the source is not copied.
  enum Reason {
    /// This cluster has an equal item of its own.
    SHARED,
    /// The item was removed here while this cluster was the primary.
    REVOKED;

    static final Codec<Reason> CODEC =
        new Codec<>(
            reason -> reason == REVOKED ? "revoked" : "shared",
            text -> text.equals("revoked") ? REVOKED : SHARED);
  }

  /// The link that has copied each item.
  MetadataTable<T, String> owners() {
    return MetadataTable.of(copied, items, Codec.STRING);
  }

  MetadataTable<T, Reason> uncopied(String link) {
    return MetadataTable.of(notCopied, items, Reason.CODEC).within(link);
  }

  /// The items that both clusters had, as of this cluster's last round as a mirror. They are not
  /// decoded, so they keep the fields of a later release.
  List<String> baseline(MetadataImage image, String link) {
    var encoded = encoded();
    return Stream.concat(
            encoded.owners().keys(image, link).stream(),
            encoded.uncopied(link).keys(image).stream())
        .toList();
  }

  /// Makes a link's copies this cluster's own, so that no later link removes them.
  public static List<LinkUpdate> release(MetadataImage image, String link) {
    List<Put> puts = new ArrayList<>();
    for (CopiedTables<?> tables : List.of(ACLS, QUOTAS, GROUP_SETTINGS)) {
      var owners = tables.encoded().owners();
      owners.keys(image, link).forEach(item -> puts.add(owners.put(image, item, null)));
    }
    puts.addAll(CleanupRule.WITH_WRITABLE_LINK.removeLink(image, link));
    return LinkUpdate.each(puts);
  }

  private CopiedTables<String> encoded() {
    return new CopiedTables<>(copied, notCopied, Codec.STRING);
  }
}
