package io.millrace.server.http;

/// The state of a node, as its probes report it. The Helm chart's start script compares the
/// descriptions.
public enum NodeState {
  STARTING("starting"),
  READY("ready"),
  FENCED("the broker is fenced"),
  NO_QUORUM_LEADER("the controller quorum has no known leader"),
  NEVER_JOINED("never joined a cluster"),
  REJOINING("waiting for the quorum"),
  NOT_A_VOTER("the controller is not a voter"),
  OUT_OF_SYNC("replicas of this broker are not in sync"),
  STOPPING("stopping"),
  FAILED("stopping after a fatal error");

  private final String description;

  NodeState(String description) {
    this.description = description;
  }

  String description() {
    return description;
  }
}
