package io.millrace.admin.health;

import java.util.List;
import java.util.Map;

/// The input of all health checks, restricted to the topics that the user may describe.
///
/// @param minInSync `min.insync.replicas` by topic; fully replicated topics may be missing
/// @param minRacks `min.insync.racks` of the same topics
/// @param leaderRegions `preferred.leader.region` of the same topics, where it is set
/// @param checkRegionLoss if true, the snapshot must include the fully replicated topics
/// @param features the results of the [FeatureCheck]s, by name
public record HealthSnapshot(
    ClusterFacts cluster,
    QuorumStatus quorum,
    Map<String, Integer> minInSync,
    Map<String, Integer> minRacks,
    Map<String, String> leaderRegions,
    boolean checkRegionLoss,
    Observation<StoredRecords> stored,
    Observation<List<Problem>> hotPartitions,
    Map<String, Observation<FeatureCheck.Result>> features) {}
