package io.millrace.simulation.rewrite;

import io.millrace.simulation.scenario.Words;
import org.jspecify.annotations.Nullable;

/// Rare situations worth reaching: where no seed of an exploration comes by, its passing proves
/// little. Most are places in the code, at which the runs' loader has [CoverageMarks] told; the
/// others are told by who looks into the cluster.
public enum CoverageMark {
  /// A follower cuts off what its leader does not have.
  FOLLOWER_TRUNCATES("io.millrace.log.LogTruncation", "markCut"),
  /// The metadata name another leader while a follower's log is being cut.
  LEADER_CHANGES_DURING_TRUNCATION(
      "io.millrace.replication.partition.LogRewrites", "endRewrite", "apply"),
  /// A follower acknowledges a row of a frame.
  FRAME_IS_ACKNOWLEDGED("io.millrace.replication.frame.SentFrames", "acknowledge", "acknowledge"),
  /// A busy stream reaches a tick, for which its batches wait.
  FRAMES_ARE_COALESCED("io.millrace.replication.frame.FrameTicks", "tickAfter", "floorMod"),
  /// A follower in frames is so far behind that its next row is read from the log.
  FRAME_ROW_IS_READ_FROM_LOG("io.millrace.replication.partition.FrameFeed", "refill"),
  /// A follower cannot append a row, or its leader ends the slot.
  FRAME_ROW_FALLS_BACK("io.millrace.replication.fetcher.FrameFetcher", "processRow", "fallBack"),
  /// The controller does not take a change of the in-sync replicas.
  ISR_CHANGE_IS_REFUSED("io.millrace.replication.report.IsrReports", "takeResult", "onRejected"),
  /// A replica throws everything away and begins at its leader's log start.
  REPLICA_BEGINS_ANEW("io.millrace.log.PartitionLog", "truncateFullyAndStartAt"),
  /// A corrupt batch is written anew.
  ROT_IS_REPAIRED("io.millrace.replication.repair.CorruptionRepairs", "onRepaired"),
  /// A log gets a compacted segment.
  LOG_IS_COMPACTED("io.millrace.log.compact.LogCompaction", "beginWriting"),
  /// A start writes batches from the journal into their segment.
  JOURNAL_IS_REPLAYED("io.millrace.log.journal.JournalReplay", "onEntry", "write"),

  /// A log is truncated while the journal has a claim on it.
  JOURNALED_LOG_IS_TRUNCATED("io.millrace.log.journal.Coverage", "withdraw", "delete"),

  /// Many logs are flushed by a sync of their volume.
  VOLUME_IS_SYNCED("io.millrace.log.VolumeFlush", "complete"),

  /// A follower, or a copy on another disk, begins behind remote segments.
  REPLICA_BEGINS_BEHIND_TIER("io.millrace.log.Tierable", "beginBehind"),
  /// A consumer or the compactor gets batches of a remote segment.
  REMOTE_SEGMENT_IS_READ("io.millrace.tiering.read.ChainReader", "batches"),
  /// Compaction replaces remote segments.
  REMOTE_SEGMENTS_ARE_COMPACTED("io.millrace.tiering.lead.Compactions", "upload"),
  /// An upload ends after its leader was deposed, or its segment discarded.
  UPLOAD_IS_OVERTAKEN("io.millrace.tiering.lead.Upload", "commit", "overtaken"),
  /// A repair is cancelled, or might be, because its target is lost or lacks space.
  REPAIR_IS_RECONSIDERED("io.millrace.server.balancer.RepairPlan", "canCancel"),
  /// A new controller continues a countdown.
  COUNTDOWN_IS_INHERITED("io.millrace.server.balancer.RepairClock", "inherit", "put"),
  /// A new replica does not fit on its disk.
  COPY_PAUSES("io.millrace.replication.IncomingCopies", "setPaused", "warn"),
  /// A replica that was reassigned while its broker ran stays, as a possible last copy.
  REASSIGNED_REPLICA_STAYS("io.millrace.trash.StrayLogs", "sync"),
  /// The leader lacks the end of a reassigned replica.
  MOVED_REPLICA_DIVERGES("io.millrace.trash.feature.MovedReplicaChecks", "isRestUncommitted"),
  /// A start finds a copy between directories, but not its original.
  COPY_OUTLIVES_ORIGINAL("io.millrace.directories.DirectoryLoad", "matchCopy", "markStray"),
  /// A full disk evicts an item from the trash.
  TRASH_ITEM_IS_EVICTED("io.millrace.trash.TrashItem", "markEvicted"),
  /// After a restart, a log continues an item of the trash.
  TRASH_ITEM_IS_RELOADED("io.millrace.trash.HeadItem", "open", "load"),
  /// A truncation reaches records that an open item of the trash needs.
  TRUNCATION_CLOSES_TRASH_ITEM("io.millrace.trash.HeadItem", "beforeTruncation", "close"),
  /// A follower fetches records whose originals are only in its leader's trash.
  TRASH_COPY_SKIPS_OFFSETS("io.millrace.trash.HeadItem", "onOffsetsSkipped"),
  /// A broker fails to stage its copies, and the restore is decided again.
  RESTORE_IS_DECIDED_AGAIN("io.millrace.trash.feature.RestoreHandler", "retry"),
  /// A file that has other names is copied before a write.
  SHARED_FILE_IS_COPIED("io.millrace.runtime.FileCopies", "unshare", "replace"),
  /// A fetch session makes room for another.
  FETCH_SESSION_IS_EVICTED("io.millrace.replication.session.FetchSessions", "evict", "remove"),
  /// A batch comes again that is stored already, and gets the first answer.
  REPETITION_IS_RECOGNISED("io.millrace.log.producer.ProducerTable", "check", "firstOffsetOf"),
  /// A transaction's producer is refused, since another has its id.
  PRODUCER_IS_FENCED(
      "io.millrace.coordination.transaction.TransactionShard", "check", "PRODUCER_FENCED"),
  /// A transaction has been open for too long.
  TRANSACTION_TIMES_OUT(
      "io.millrace.coordination.transaction.TransactionShard", "abortTimedOut", "fence"),
  /// A commit or another request comes while its coordinator loads.
  COORDINATOR_STILL_LOADS(
      "org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime",
      "withActiveContextOrThrow",
      "COORDINATOR_LOAD_IN_PROGRESS"),
  /// The session of a classic member ends in silence.
  CLASSIC_SESSION_ENDS(
      "org.apache.kafka.coordinator.group.GroupMetadataManager",
      "expireClassicGroupMemberHeartbeat",
      "removeMemberAndUpdateClassicGroup"),
  /// The session of a member by KIP-848 ends in silence, or it takes too long to let go.
  CONSUMER_SESSION_ENDS(
      "org.apache.kafka.coordinator.group.GroupMetadataManager",
      "consumerGroupFenceMemberOperation"),
  /// Somebody asks for preferred leaders.
  PREFERRED_ELECTION("org.apache.kafka.controller.PartitionChangeBuilder", "electPreferredLeader"),
  /// A node is so far behind that it fetches a snapshot of the metadata.
  METADATA_SNAPSHOT_IS_FETCHED(
      "org.apache.kafka.raft.KafkaRaftClient", "buildFetchSnapshotRequest"),
  /// A voter cuts off metadata that were never committed.
  METADATA_IS_TRUNCATED("io.millrace.metadata.raft.MetadataLog", "truncateTo"),
  /// A mirror's tail is saved in a side topic.
  MIRROR_TAIL_IS_SAVED("io.millrace.linking.tail.SideTopicSaver", "report"),
  /// A link empties a partition, and copies it again.
  MIRROR_IS_COPIED_AGAIN("io.millrace.linking.ledger.Gaps", "startRecopy"),
  /// A mirror lacks offsets that its source has deleted.
  MIRROR_HAS_A_GAP("io.millrace.linking.ledger.Gaps", "add", "removeIf"),
  /// A mirror locates its divergence by the offset of a switch, because records or epochs cannot be
  /// compared.
  DIVERGENCE_IS_FOUND_BY_SWITCH("io.millrace.linking.mirror.LogComparer", "bySwitch"),
  /// The offsets of groups are lowered before a mirror's truncation.
  MIRROR_REWINDS_GROUPS("io.millrace.linking.tail.SideTopicSaver", "rewindGroups"),
  /// A failover cuts its logs so that transactions stay whole.
  FAILOVER_APPLIES_CUT("io.millrace.linking.atomicity.CutFailover", "advance"),
  /// An operator purges entries of the trash.
  TRASH_IS_PURGED("io.millrace.trash.feature.PurgeHandler", "apply"),
  /// Remote records that a restore has undone are downloaded into the trash.
  UNDONE_RECORDS_ARE_DOWNLOADED("io.millrace.trash.TrashImport", "commit"),
  /// A leader asks the other replicas for offsets that no remote segment has.
  REMOTE_GAP_IS_SEARCHED("io.millrace.tiering.lead.Gaps", "searchReplicas"),
  /// A large cluster places replicas on its ring.
  REPLICAS_ARE_PLACED_ON_RING("io.millrace.metadata.placement.RingPlacer", "place"),
  /// The quorum is recovered from one voter.
  QUORUM_IS_RECOVERED("io.millrace.metadata.recovery.QuorumRecovery", "apply"),
  /// A restore adds what the cluster lacks from a backup.
  BACKUP_IS_RESTORED("io.millrace.tiering.backup.ItemWriter", "write"),
  /// A replica comes to lead that is in sync no more, but still eligible (KIP-966).
  ELIGIBLE_LEADER_IS_ELECTED,
  /// The last known leader comes to lead, since nobody is in sync or eligible.
  LAST_KNOWN_LEADER_IS_ELECTED;

  private final @Nullable String owner;
  private final @Nullable String method;
  private final @Nullable String instruction;

  CoverageMark() {
    this(null, null, null);
  }

  CoverageMark(String owner, String method) {
    this(owner, method, null);
  }

  /// @param instruction a method that is called there, or a static field that is read; null for the
  ///   method's beginning
  CoverageMark(@Nullable String owner, @Nullable String method, @Nullable String instruction) {
    this.owner = owner;
    this.method = method;
    this.instruction = instruction;
  }

  /// The class, as in [Class#getName]; null where it is told otherwise.
  @Nullable String owner() {
    return owner;
  }

  /// Whether the place is in a method of that name: its own, or that of a lambda in it.
  boolean isIn(String name) {
    return name.equals(method) || name.startsWith("lambda$" + method + "$");
  }

  @Nullable String instruction() {
    return instruction;
  }

  @Override
  public String toString() {
    return Words.of(name());
  }
}
