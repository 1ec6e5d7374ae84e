package io.millrace.metadata;

import io.millrace.metadata.controller.BlockedElections;
import io.millrace.metadata.controller.ControllerHost;
import io.millrace.metadata.controller.ControllerRegistrar;
import io.millrace.metadata.controller.RegionSupportWarning;
import io.millrace.metadata.controller.ThrottleExpiry;
import io.millrace.metadata.evidence.BrokerEvidence;
import io.millrace.metadata.evidence.LeaderEvidence;
import io.millrace.metadata.image.ImageListener;
import io.millrace.metadata.recovery.FormerVoterFence;
import java.util.List;

/// A node's controller and its background tasks.
///
/// @param host the controller, active or not
/// @param registrar keeps it registered
/// @param brokers fences those that died, while this controller is the active one
/// @param leader replaces one that died, while another controller is
/// @param elections gets leaders for partitions that wait for a former replica
record ControllerRole(
    ControllerHost host,
    ControllerRegistrar registrar,
    BrokerEvidence brokers,
    LeaderEvidence leader,
    BlockedElections elections,
    ThrottleExpiry throttles,
    RegionSupportWarning regionSupport,
    FormerVoterFence fence) {

  List<ImageListener> duties() {
    return List.of(registrar, brokers, leader, host, elections, throttles, regionSupport, fence);
  }

  void stop() {
    registrar.stop();
    brokers.stop();
    leader.stop();
    throttles.stop();
    fence.stop();
  }
}
