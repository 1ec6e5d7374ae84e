package io.millrace.simulation.mutant;

import static io.millrace.simulation.mutant.Edit.in;
import static io.millrace.simulation.mutant.Edit.inKafka;
import static io.millrace.simulation.mutant.Mutant.ANY;

import java.util.List;
import java.util.Set;

/// Bugs of consensus, the controller, what brokers ask of it, and ACLs.
final class ControlMutants {

  private static final String STRANGERS =
      "nodes=3 seconds=10 workloads=idempotent,reader,stranger faults=kill";

  private ControlMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.of(
                "a connection keeps a right that was taken",
                STRANGERS,
                in("server.NodeAuthorizer", "follower").doesNotCall("onAcls"))
            .caught(1, Set.of("RightsHeld")),
        Mutant.of(
                "a node leaves its connections open after a timeout",
                "nodes=3 seconds=30 workloads=idempotent faults=pause,cut",
                in("peer.PeerSession", "end").doesNotCall("Connection.close"))
            .caught(1, Mutant.LEAKED),
        Mutant.of(
                "a fetch is answered without asking for rights",
                STRANGERS,
                in("server.api.data.AllowedTopics", "allows").returns(true))
            .caught(1, Set.of("RightsHeld")),
        Mutant.of(
                "gives a block of producer ids twice",
                ANY + "kill",
                inKafka("controller.ProducerIdControlManager", "replay")
                    .doesNotCall("TimelineObject.set"))
            .caught(1, Mutant.LOST),
        Mutant.of(
                "commits metadata alone",
                ANY + "kill,cut",
                inKafka("raft.LeaderState", "maybeUpdateHighWatermark").takes("size", 0))
            .caught(3, Mutant.METADATA_LOST),
        Mutant.of(
                "leaves settings out of metadata snapshots",
                "nodes=3 durability=page-cache seconds=20 workloads=admin faults=upgrade,kill",
                inKafka("image.ConfigurationsImage", "write").isEmpty())
            .caught(2, Mutant.SPLIT),
        Mutant.of(
                "elects from outside the ISR",
                // Whoever has just come back is outside, and preferred, while it catches up.
                ANY + "kill,cut,pause",
                inKafka("controller.PartitionChangeBuilder", "isValidNewLeader")
                    .takes("List.contains", true))
            .caught(1, Mutant.UNCLEAN),
        Mutant.of(
                "a paused leader keeps its lease",
                "nodes=3 seconds=12 workloads=idempotent,unsafe faults=pause",
                in("replication.lease.LeaderLease", "isHeld").returns(true))
            .caught(3, Set.of("ReplacedLeadersLoseNothing")),
        Mutant.of(
                "an isolated leader disconnects producers without idempotence",
                "nodes=3 seconds=20 workloads=at-least-once,unsafe faults=pause,cut",
                in("server.api.data.ProduceCursor", "traffic").says("IDEMPOTENT", "PLAIN_WRITES"))
            .caught(1, Set.of("DuplicatesAreExplained")),
        Mutant.of(
                "an invalid request closes its connection before the responses to earlier writes",
                "nodes=3 seconds=8 workloads=at-least-once faults=none",
                in("network.request.connection.ResponseQueue", "hasWrites").returns(false))
            .caught(1, Mutant.SILENT),
        Mutant.of(
                "a fenced broker disconnects an administrative change in flight",
                "nodes=5 seconds=30 workloads=admin,operator faults=cut,cut-pair",
                in("network.request.connection.IsolationDisconnect", "isHarmless").assumes(3, 0))
            .caught(1, Mutant.SILENT),
        SceneMutants.of(
            "an isolated coordinator disconnects its members at once",
            "IsolatedCoordinatorScenes.aMemberLeavesWhileTheOtherNodesPause",
            in("network.request.connection.IsolationDisconnect$Round", "closesMembers")
                .returns(true)),
        SceneMutants.of(
            "an isolated coordinator cannot store that a member has left",
            "IsolatedCoordinatorScenes.aMemberLeavesWhileTheOtherNodesPause",
            in("replication.partition.Appends", "storesGroups").returns(false)),
        SceneMutants.of(
            "an isolated coordinator keeps its members",
            "IsolatedCoordinatorScenes.aMemberFindsTheNewCoordinatorBeforeItsSessionExpires",
            in("network.request.connection.IsolationDisconnect$Round", "closesMembers")
                .misreads("isolatedMs", 0L)),
        SceneMutants.of(
            "a leader takes a firewall for stopped followers",
            "LeaderLeaseScenes.aFirewallThatRejectsConnectionsIsNotTakenForACrash",
            in("replication.lease.LeaderLease", "seesFirewall").returns(false)),
        SceneMutants.of(
            "a cut-off leader keeps its lease",
            "LeaderLeaseScenes.anIsolatedLeaderStopsAcknowledging",
            in("replication.BrokerServices", "holdsLease").returns(true)),
        SceneMutants.of(
            "a short pause causes an unclean election",
            "LeaderLeaseScenes.aShortPauseCausesNoUncleanElection",
            inKafka("controller.IsrRequirements", "mayElectOutsideIsr").returns(false)),
        SceneMutants.of(
            "a leader with plain writes has the short session",
            "PausedLeaderScenes.aLeaderWithAcksZeroWritesIsKeptAsInKafka",
            in("metadata.controller.PlainWrites", "areReported").returns(false)),
        SceneMutants.of(
            "a broker without replicated partitions has the short session",
            "LeaderLeaseScenes.aBrokerWithOnlyUnreplicatedPartitionsHasKafkasSession",
            inKafka("controller.IsrRequirements", "hasOnlySingleReplicas").returns(false)),
        SceneMutants.of(
            "a leader without its lease waits for stopped followers",
            "LeaderLeaseScenes.theLastBrokerAcceptsWritesWhenTheOthersCrash",
            in("replication.lease.LeaseStatus", "mayHaveTakenOver").takes("contains", false)),
        SceneMutants.of(
            "a leader without its lease waits for a quorum that is down",
            "LeaderLeaseScenes.aSilentFollowerDelaysWritesOnceWhileTheQuorumIsDown",
            in("replication.lease.LeaseStatus", "mayHaveTakenOver").misreads("quorumDown", false)),
        SceneMutants.of(
            "a fenced leader ignores its successor",
            "LeaderLeaseScenes.aLeaderThatLearnsOfItsSuccessorFromAPeerSendsItsProducerThere",
            in("replication.lease.LeaderLease", "isReplaced").returns(false)),
        SceneMutants.of(
            "an isolated broker keeps disconnecting every second",
            "IsolationScenes.theLastBrokerKeepsServingWhenTheOthersFreeze",
            in("replication.lease.LeaseStatus", "disconnectIntervalMs").returns(1_000L)),
        SceneMutants.of(
            "a broker trusts the peers that are cut off with its region",
            "RegionScenes.writesResumeWhenARegionWithTwoBrokersIsCutOff",
            in("replication.lease.LeaseStatus", "of").takes("anyMatch", false),
            in("replication.lease.LeaseStatus", "of").misreads("remote", false)),
        SceneMutants.of(
            "a cluster that stops waits for a successor",
            "FencingScenes.aClusterThatStopsAsAWholeReturnsWithinASecond",
            in("metadata.evidence.ClusterStop", "hasReachedTheOthers").returns(false)),
        SceneMutants.of(
            "a Kafka broker has the short session",
            "FencingScenes.aKafkaBrokerStaysListedThroughAPause",
            in("metadata.config.Capability", "lacksAll").returns(false)),
        SceneMutants.of(
            "each refusal fences a live broker",
            "FencingScenes.aBrokerThatRefusesTheControllerIsFencedOnce",
            in("metadata.evidence.BrokerEvidence", "onRefused").takes("equals", false)),
        SceneMutants.of(
            "a fetcher falls back to a dropped connection",
            "DroppedPacketScenes.droppedBrokerConnectionsStopWritesForOneTimeout",
            in("replication.fetcher.LeaderConnection", "failIfStale").isEmpty()),
        SceneMutants.of(
            "a failover trusts an old idle connection",
            "DroppedPacketScenes.droppedIdleConnectionsHardlyDelayAFailover",
            in("replication.fetcher.LeaderConnection", "verifyIfOld").isEmpty()),
        SceneMutants.of(
            "an idle connection outlives the timeout of another",
            "DroppedPacketScenes.droppedControllerConnectionsFenceNoBroker",
            in("peer.PeerConnection", "closeIfIdleAndStale").isEmpty()),
        SceneMutants.of(
            "heartbeats stay on a dropped connection",
            "DroppedPacketScenes.droppedControllerConnectionsFenceNoBroker",
            in("metadata.controller.LeaderConnection", "dropIfStale").isEmpty()),
        SceneMutants.of(
            "a fetcher awaits a second timeout after its large partitions have left",
            "DroppedPacketScenes.aFollowerThatReceivesNoLargePacketsDelaysTransactionsOnce",
            in("replication.fetcher.LeaderConnection", "onPartitionsChanged").isEmpty()),
        SceneMutants.of(
            "a busy leader takes its own delay for silence",
            "BusyLoopScenes.busyLoopsChangeNoIsrAcrossRegions",
            in("replication.region.RegionLinks", "awaitPolls").isEmpty()),
        Mutant.of(
                "gives a producer id twice",
                "nodes=1 durability=page-cache seconds=6 " + Mutant.PLAIN + " faults=none",
                in("metadata.broker.ProducerIds", "next").doesNotStore("nextId"))
            .caught(1, Mutant.REPEATED),
        SceneMutants.of(
            "a late metadata fetch response is discarded",
            "SlowLinkScenes.aJumpOfTheRoundTripCausesNoElection",
            in("peer.Patience", "fetchNanos").returns(0L)),
        SceneMutants.of(
            "time-outs do not follow the links",
            "SlowLinkScenes.theControllersElectALeaderAfterEachCrash",
            in("peer.RoundTrip", "longestNanos").returns(0L)),
        SceneMutants.of(
            "round trips are not measured",
            "SlowLinkScenes.theControllersElectALeaderAfterEachCrash",
            in("peer.RoundTrip", "answered").isEmpty()),
        Mutant.of(
                "metadata fetches have a fixed, short timeout",
                // Every metadata fetch of the slow node times out, so it falls behind.
                """
                scenario nodes=3 durability=page-cache seconds=20 workloads=idempotent faults=slow-link
                step 0 at 1 east slow-link node=1 other=2 for=18 detail=400
                """,
                in("peer.Patience", "fetchNanos").returns(0L),
                in("peer.RoundTrip", "longestNanos").returns(0L))
            .caught(1, Mutant.TAKEN_FOR_DEAD),
        Mutant.of(
                "an unclean restart stays in sync",
                // The node stays electable only if the ISR falls below its minimum without it.
                """
                scenario nodes=3 durability=page-cache seconds=8 workloads=idempotent faults=power,kill
                step 0 at 3 east power node=1 other=2 for=0.5 detail=0
                step 1 at 3.01 east kill node=2 other=3 for=0.1 detail=0
                step 2 at 3.02 east kill node=3 other=1 for=4 detail=0
                """,
                inKafka("controller.ReplicationControlManager", "handleBrokerShutdown")
                    .assumes(2, 1),
                // The elected replica would otherwise copy what it has lost from a follower.
                in("replication.partition.LogComparison", "isExempt").returns(true))
            .caught(1, Mutant.LOST));
  }
}
