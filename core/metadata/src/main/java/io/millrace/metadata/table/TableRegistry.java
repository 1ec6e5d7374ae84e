package io.millrace.metadata.table;

import static io.millrace.metadata.table.CleanupRule.BY_OWNER;
import static io.millrace.metadata.table.CleanupRule.NEVER;
import static io.millrace.metadata.table.CleanupRule.WITH_LINK;
import static io.millrace.metadata.table.CleanupRule.WITH_TOPIC;
import static io.millrace.metadata.table.CleanupRule.WITH_WRITABLE_LINK;

import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// All metadata tables. The constants' names are stored, as in `deleted-topics`: do not rename
/// them.
///
/// An entry has the first release that knows the table, its cleanup rule, and its owner. The owner
/// is the class that declares the [MetadataTable] with its codecs, because most row types belong to
/// modules that depend on this one. `MetadataTablesTest` checks that, and the stored bytes.
public enum TableRegistry {
  RESTORES("0.4", NEVER, "metadata.identity.MetadataRestores"),
  /// The controller keeps the last 10,000 rows.
  DELETED_TOPICS("0.5", BY_OWNER, "metadata.identity.TopicDeletion"),
  /// A row changes together with its group setting.
  DEAD_LETTER_AUTHORS("0.4", BY_OWNER, "metadata.config.DeadLetterSettings"),
  /// Empty while no replica needs a repair.
  REPAIR("0.7", BY_OWNER, "admin.report.RepairStatus"),
  REVOKED_CERTIFICATES("0.8", NEVER, "metadata.identity.CertificateId"),
  COPIED_REVOCATIONS("0.9", NEVER, "metadata.identity.CertificateId"),

  /// An operator removes a row.
  PREFIX_LIMITS("0.9", BY_OWNER, "metadata.limit.PrefixLimit"),

  /// The next write removes the rows of topics that can no longer be restored.
  COMMITS_IN_DELETED_TOPICS("0.5", BY_OWNER, "trash.feature.InterruptedTransactions"),
  /// Each broker removes the rows that it has applied.
  MISSED_ERASURES("0.5", BY_OWNER, "trash.feature.MissedErasures"),
  /// The next write removes the rows of deleted topics.
  UNCLEAN_ELECTIONS("0.4", BY_OWNER, "trash.feature.UncleanElections"),
  /// The next write removes the rows of deleted topics.
  CLEAN_ELECTIONS("0.8", BY_OWNER, "trash.feature.CleanElections"),
  /// The next write removes the rows of entries that have expired.
  PURGED_OFFSETS("0.9", BY_OWNER, "trash.feature.OffsetCopies"),
  /// The next write removes the rows of deleted topics.
  REMOTE_ERASURES("0.9", BY_OWNER, "trash.feature.RemoteErasures"),
  /// A restore removes its rows when it ends, and those of topics that are gone.
  PENDING_RESTORES("0.9", BY_OWNER, "trash.feature.PendingRestore"),

  /// An operator's deletion of a link atomically removes its rows from this table and the next
  /// four.
  LINKS("0.3", BY_OWNER, "linking.state.Link"),
  DEMOTIONS("0.3", BY_OWNER, "linking.state.Link"),
  CUTS("0.3", BY_OWNER, "linking.cut.PartitionCut"),
  LEASES("0.3", BY_OWNER, "linking.lease.Lease"),
  LEASED("0.3", BY_OWNER, "linking.partition.LinkConstraints"),
  /// A row is removed when both its topic and its link are gone.
  TOPICS("0.3", BY_OWNER, "metadata.link.LinkedTopic"),
  /// A row lasts as long as its side topic.
  TAILS("0.3", BY_OWNER, "linking.tail.SideTopicSaver"),
  /// A row lasts while its link is FAILED_OVER.
  HANDOVERS("0.3", BY_OWNER, "linking.state.Handovers"),
  /// A row is removed when its group returns to the link.
  GROUPS("0.4", BY_OWNER, "linking.owner.GroupOwners"),
  GRANTS("0.3", NEVER, "linking.lease.LeaseGrantor"),
  MIRRORS("0.4", NEVER, "linking.peer.MirrorRegistry"),

  CAUGHT_UP("0.3", WITH_TOPIC, "linking.sync.CaughtUpTimes"),
  ORPHANS("0.6", WITH_TOPIC, "linking.state.Link"),
  SIDE_TOPICS("0.4", WITH_TOPIC, "metadata.link.SideTopics"),
  ADOPTIONS("0.4", WITH_TOPIC, "linking.owner.GroupOwners"),
  PROMOTIONS("0.4", WITH_TOPIC, "linking.state.Promotions"),
  FORMERLY_COMPACTED("0.4", WITH_TOPIC, "linking.state.FormerlyCompacted"),
  UNDONE_COMPACTIONS("0.8", WITH_TOPIC, "linking.sync.UndoneCompactions"),

  NEW_COPIES("0.9", WITH_TOPIC, "linking.state.NewCopy"),
  LEDGER("0.4", WITH_LINK, "linking.ledger.Ledger"),
  HISTORY("0.4", WITH_LINK, "linking.ledger.Ledger"),
  SWITCHES("0.4", WITH_LINK, "linking.ledger.Ledger"),
  GAPS("0.4", WITH_LINK, "linking.ledger.Gaps"),
  RECOPIES("0.4", WITH_LINK, "linking.ledger.Gaps"),
  STARTED("0.4", WITH_LINK, "linking.ledger.Gaps"),
  HELD_OFFSETS("0.6", WITH_LINK, "linking.owner.HeldOffsets"),
  VIEWS("0.6", WITH_LINK, "linking.owner.TwoWayLink"),
  MIRROR_STARTS("0.6", WITH_LINK, "metadata.link.MirrorStarts"),
  OPPOSITE_TOPICS("0.6", WITH_LINK, "metadata.link.OppositeTopics"),
  SOURCES("0.4", WITH_LINK, "linking.ledger.SourceFacts"),
  REMOTE_COMMITS("0.4", WITH_LINK, "linking.ledger.RemoteCommit"),

  /// In this table and the next two, a row is removed with its copy, or with a writable link.
  ACLS("0.3", BY_OWNER, "linking.sync.CopiedTables"),
  QUOTAS("0.3", BY_OWNER, "linking.sync.CopiedTables"),
  GROUP_SETTINGS("0.4", BY_OWNER, "linking.sync.CopiedTables"),
  BASELINE_COMPARISONS("0.4", WITH_WRITABLE_LINK, "linking.sync.CopiedItems"),
  SOURCE_USERS("0.4", WITH_WRITABLE_LINK, "linking.sync.SourceUsers"),
  SOURCE_CHECKS("0.4", WITH_WRITABLE_LINK, "linking.sync.SourceChecks"),
  UNCOPIED_ACLS("0.4", WITH_WRITABLE_LINK, "linking.sync.CopiedTables"),
  UNCOPIED_QUOTAS("0.4", WITH_WRITABLE_LINK, "linking.sync.CopiedTables"),
  UNCOPIED_GROUP_SETTINGS("0.4", WITH_WRITABLE_LINK, "linking.sync.CopiedTables");

  private static final String PREFIX = "/link/";

  private final String firstRelease;
  private final CleanupRule cleanup;
  private final String owner;
  private final String tableName = name().toLowerCase(Locale.ROOT).replace('_', '-');

  @SuppressWarnings("ImmutableEnumChecker") // It is immutable, but not annotated.
  private final ConfigResource resource =
      new ConfigResource(ConfigResource.Type.TOPIC, storedName(tableName));

  TableRegistry(String firstRelease, CleanupRule cleanup, String owner) {
    this.firstRelease = firstRelease;
    this.cleanup = cleanup;
    this.owner = owner;
  }

  /// Whether this is the name of a table's resource or of a row, even in an unknown table.
  public static boolean isStoredName(String name) {
    return name.startsWith(PREFIX);
  }

  static String storedName(String name) {
    return PREFIX + name;
  }

  public String firstRelease() {
    return firstRelease;
  }

  public CleanupRule cleanup() {
    return cleanup;
  }

  /// A class name, without `io.millrace.`.
  public String owner() {
    return owner;
  }

  public String tableName() {
    return tableName;
  }

  public String resourceName() {
    return resource.name();
  }

  public boolean isEmpty(MetadataImage image) {
    return configs(image).isEmpty();
  }

  public boolean isChanged(MetadataDelta delta) {
    return delta.configsDelta() != null && delta.configsDelta().changes().containsKey(resource);
  }

  /// Another object after each change of the table; null while the table is empty.
  public @Nullable Object version(MetadataImage image) {
    return image.configs().resourceData().get(resource);
  }

  Map<String, String> configs(MetadataImage image) {
    return image.configs().configMapForResource(resource);
  }
}
