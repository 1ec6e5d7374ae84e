package io.millrace.tiering.lead;

import static java.util.stream.Collectors.groupingBy;

import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.store.StoreMetadata.StoredObject;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/// What the [Collector] may do to one partition. [#find] is a pure function.
///
/// @param unreferenced the listed objects that neither the catalog nor the manifest names
/// @param orphans those among them that may be deleted
/// @param wholePartition whether all its objects may be deleted
record Garbage(
    Map<Verdict, List<RemoteSegment>> segments,
    List<StoredObject> unreferenced,
    List<StoredObject> orphans,
    boolean wholePartition) {

  static final Garbage NONE = new Garbage(Map.of(), List.of(), List.of(), false);

  enum Verdict {
    KEEP,
    /// Its wait for the trash begins.
    RETIRE,
    /// It is retired, but serves the log again.
    REINSTATE,
    DISCARD,
    DELETE,
    /// It leaves the catalog, and its objects stay.
    FORGET
  }

  /// A reason to doubt the other facts.
  enum Stop {
    /// Restored metadata may have outdated settings and deletions.
    UNCONFIRMED_RESTORE,
    /// A later leader epoch has written to the catalog.
    DEPOSED,
    /// The topic is missing from the metadata, but that does not prove its deletion.
    UNPROVEN_DELETION,
    FOREIGN_OWNER,
    /// Offsets before the local start have no segment, which an unknown object may be.
    GAP,
    /// A replica that may be elected has a lower log start offset.
    UNSETTLED_START,
    /// The latest manifest is missing, damaged, or another leader's.
    UNUSABLE_MANIFEST,
    /// The store has segments of a history that the log has lost.
    DIVERGED
  }

  /// @param inUse the segments that serve reads, and the uploads that may still be under way
  /// @param servedBelow no other segment is needed for the offsets below it
  /// @param dropsAll whether the topic gives up all remote records
  /// @param deletable selects the discarded segments that no reader and no manifest needs
  record Log(
      long startOffset,
      long servedBelow,
      Set<Uuid> inUse,
      boolean dropsAll,
      Predicate<RemoteSegment> deletable) {}

  /// @param expiredBeforeMs earlier retirements have expired
  /// @param erasedBelow the records below this offset have left the trash
  /// @param localFrom this broker's own trash needs the segments that end above it
  record Trash(boolean enabled, long expiredBeforeMs, long erasedBelow, long localFrom) {}

  /// @param inManifest the segments of the latest manifest
  /// @param unreferencedBefore the result for the previous listing, a grace period ago
  record Listing(
      List<StoredObject> objects, Set<Uuid> inManifest, Set<StoredObject> unreferencedBefore) {
    static final Listing NONE = new Listing(List.of(), Set.of(), Set.of());

    boolean wasUnreferenced(StoredObject object) {
      return unreferencedBefore.contains(object);
    }
  }

  sealed interface Facts {}

  record Live(
      Collection<RemoteSegment> segments, Set<Stop> stops, Log log, Trash trash, Listing listing)
      implements Facts {}

  record Deleted(Collection<RemoteSegment> segments, Set<Stop> stops, boolean inTrash)
      implements Facts {}

  static Garbage find(Facts facts) {
    return switch (facts) {
      case Live live when !hasAny(live.stops, Stop.UNCONFIRMED_RESTORE, Stop.DEPOSED) ->
          ofLive(live);
      case Deleted deleted
          when !hasAny(deleted.stops, Stop.UNCONFIRMED_RESTORE, Stop.UNPROVEN_DELETION) ->
          ofDeleted(deleted);
      case Live _, Deleted _ -> NONE;
    };
  }

  List<RemoteSegment> with(Verdict verdict) {
    return segments.getOrDefault(verdict, List.of());
  }

  boolean isEmpty() {
    return segments.keySet().stream().allMatch(Verdict.KEEP::equals)
        && orphans.isEmpty()
        && !wholePartition;
  }

  /// Another cluster's segments leave the catalog at once, because their entries become outdated.
  private static Garbage ofDeleted(Deleted facts) {
    boolean foreign = facts.stops.contains(Stop.FOREIGN_OWNER);
    if (facts.inTrash && !foreign) {
      return NONE;
    }
    Verdict last = foreign ? Verdict.FORGET : Verdict.DELETE;
    var verdicts =
        facts.segments.stream()
            .collect(groupingBy(it -> it.isDiscarded() ? last : Verdict.DISCARD));
    return new Garbage(
        verdicts, List.of(), List.of(), !foreign && !verdicts.containsKey(Verdict.DISCARD));
  }

  private static Garbage ofLive(Live facts) {
    long waitingFrom =
        facts.segments.stream()
            .filter(it -> it.retired() && !isReleased(it, facts))
            .mapToLong(RemoteSegment::startOffset)
            .reduce(Long.MAX_VALUE, Math::min);
    List<StoredObject> unreferenced = unreferenced(facts);
    return new Garbage(
        facts.segments.stream().collect(groupingBy(it -> verdict(it, facts, waitingFrom))),
        unreferenced,
        unreferenced.stream().filter(it -> isOrphan(it, facts)).toList(),
        false);
  }

  /// @param waitingFrom a trash entry may begin here, and needs all later segments too
  private static Verdict verdict(RemoteSegment segment, Live facts, long waitingFrom) {
    Log log = facts.log;
    if (segment.isDiscarded()) {
      return log.deletable.test(segment) ? Verdict.DELETE : Verdict.KEEP;
    }
    boolean inUse = log.inUse.contains(segment.id());
    if (facts.stops.contains(Stop.GAP)) {
      return Verdict.KEEP;
    }
    if (!segment.isLive()) {
      return inUse ? Verdict.KEEP : Verdict.DISCARD;
    }
    if (facts.stops.contains(Stop.UNSETTLED_START)) {
      return Verdict.KEEP;
    }
    if (log.dropsAll) {
      return Verdict.DISCARD;
    }
    if (inUse || segment.endOffset() > log.servedBelow) {
      return segment.retired() ? Verdict.REINSTATE : Verdict.KEEP;
    }
    boolean neededHere = segment.endOffset() > facts.trash.localFrom;
    if (segment.startOffset() >= log.startOffset || isReleased(segment, facts)) {
      return neededHere ? Verdict.KEEP : Verdict.DISCARD;
    }
    if (!segment.retired() && (facts.trash.enabled || neededHere)) {
      return Verdict.RETIRE;
    }
    return segment.endOffset() > waitingFrom ? Verdict.KEEP : Verdict.DISCARD;
  }

  /// Whether the segment's records below the log start were erased, or have waited long enough.
  private static boolean isReleased(RemoteSegment segment, Live facts) {
    return Math.min(segment.endOffset(), facts.log.startOffset) <= facts.trash.erasedBelow
        || (segment.retired() && segment.changedMs() < facts.trash.expiredBeforeMs);
  }

  private static List<StoredObject> unreferenced(Live facts) {
    if (facts.listing.objects.isEmpty() || hasAny(facts.stops, Stop.GAP, Stop.UNUSABLE_MANIFEST)) {
      return List.of();
    }
    Set<Uuid> known = facts.segments.stream().map(RemoteSegment::id).collect(Collectors.toSet());
    return facts.listing.objects.stream()
        .filter(it -> !known.contains(it.segmentId()))
        .filter(it -> !facts.listing.inManifest.contains(it.segmentId()))
        .toList();
  }

  /// The records of a lost history stay until the log start offset passes them.
  private static boolean isOrphan(StoredObject object, Live facts) {
    return facts.listing.wasUnreferenced(object)
        && (!facts.stops.contains(Stop.DIVERGED) || object.startOffset() < facts.log.startOffset);
  }

  private static boolean hasAny(Set<Stop> stops, Stop one, Stop other) {
    return stops.contains(one) || stops.contains(other);
  }
}
