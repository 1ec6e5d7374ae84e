package io.millrace.server.http;

/// The state of a node, as its probes report it.
public enum NodeState {
  STARTING("starting"),
  READY("ready"),
  FENCED("the broker is fenced"),
  NO_QUORUM_LEADER("the controller quorum has no known leader"),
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
