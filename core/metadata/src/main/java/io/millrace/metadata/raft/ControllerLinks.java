package io.millrace.metadata.raft;

/// What a node knows of its links to other controllers, by their node ids. Loop `raft`.
public interface ControllerLinks {

  /// For how long a node has answered nothing that it was asked; 0 where it never did. Only of the
  /// node that this one follows, or followed until now, does that mean silence.
  long silentNanos(int nodeId);

  /// How long a node's answers usually take; negative where it never answered.
  long usualNanos(int nodeId);
}
