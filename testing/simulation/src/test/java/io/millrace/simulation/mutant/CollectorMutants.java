package io.millrace.simulation.mutant;

import static io.millrace.simulation.mutant.Edit.in;

import java.util.List;
import java.util.Set;

/// Bugs of the collector of remote objects: one for each stop condition, and leaks.
final class CollectorMutants {
  private static final String LIVE = "tiering.lead.LiveCollection";
  private static final String DELETED = "tiering.lead.DeletedTopics";

  private CollectorMutants() {}

  private static Mutant of(String name, String scene, Edit... edits) {
    return Mutant.of("the collector " + name, Garden.SCENE + scene, edits)
        .caught(1, Set.of("Scene"));
  }

  private static Mutant ignores(String condition, String scene, Edit edit) {
    return of("ignores " + condition, "CollectorStopScenes." + scene, edit);
  }

  static List<Mutant> all() {
    return List.of(
        ignores(
            "a gap", "aGapKeepsTheObjectsThatMayFillIt", in(LIVE, "stops").takes("isWhole", true)),
        ignores(
            "a damaged manifest",
            "aDamagedManifestKeepsTheObjectsThatItMayList",
            in(LIVE, "isUsable").returns(true)),
        ignores(
            "a lost history",
            "theSegmentsOfALostHistoryStayUntilTheLogStartPassesThem",
            in("tiering.store.objects.ObjectNames", "showsDivergence").returns(false)),
        ignores(
            "an unconfirmed restore of a topic",
            "anUnconfirmedRestoreKeepsTrimmedSegments",
            in(LIVE, "stops").takes("isUnconfirmed", false)),
        ignores(
            "an unconfirmed restore of a deletion",
            "anUnconfirmedRestoreKeepsADeletedTopic",
            in(DELETED, "find").takes("isUnconfirmed", false)),
        ignores(
            "the owner of a topic",
            "anotherOwnerKeepsItsObjects",
            in("tiering.lead.Leadership", "checkOwner").takes("isReadOnly", true)),
        ignores(
            "the owner of a deleted topic",
            "anotherOwnerKeepsItsObjects",
            in(DELETED, "find").misreads("foreign", false)),
        ignores(
            "that a deletion is unproven",
            "announcedSegmentsOutliveTheEarlierDeletionOfTheirTopic",
            in(DELETED, "find").takes("isDeletedIn", true)),
        ignores(
            "the start offsets of followers",
            "segmentsStayWhileAnElectableReplicaHasALowerStart",
            in(LIVE, "stops").takes("isStartSettled", true)),
        ignores(
            "that it is deposed",
            "aDeposedLeaderKeepsWhatItsSuccessorsManifestLists",
            in(LIVE, "stops").takes("PartitionSegments.leaderEpoch", -1)),
        of(
            "trusts one listing",
            "CollectorScenes.aLateUploadGoesAfterTwoListings",
            in("tiering.lead.Garbage$Listing", "wasUnreferenced").returns(true)),
        of(
            "ignores the trash of a deleted topic",
            "CollectorScenes.aDeletedTopicExpiresAlthoughTheCatalogHasLostIt",
            in(DELETED, "isInTrash").returns(false)),
        of(
            "ignores the trash of other brokers",
            "CollectorScenes.aLeaderWithoutTheEntryKeepsItsSegmentsUntilThePurge",
            in("tiering.lead.Garbage", "isReleased").returns(true)),
        of(
            "frees the segments of another broker's entry after a survey",
            "CollectorScenes.aLeaderWithoutTheEntryKeepsItsSegmentsUntilThePurge",
            in("trash.feature.RemoteErasures", "ofUnneeded").takes("start", Long.MAX_VALUE)),
        of(
            "ignores a purge",
            "CollectorScenes.aLeaderWithoutTheEntryKeepsItsSegmentsUntilThePurge",
            in(LIVE, "find").takes("erasedBelow", 0L)),
        of(
            "misses the deletion of a restored topic",
            "CollectorScenes.aRestoredTopicWithoutNewUploadsIsCollectedAfterARestart",
            in(LIVE, "decideSegments").takes("isAnnounced", false)),
        of(
            "misses late uploads of deleted topics",
            "CollectorScenes.aLateUploadOfADeletedTopicGoesAfterARestart",
            in(DELETED, "listPeriodically").isEmpty()));
  }
}
