package io.millrace.metadata.identity;

import java.nio.file.Path;
import org.apache.kafka.common.Uuid;

/// The node must stop, because joining would damage its data or the cluster's. The message has the
/// cause and the remedy.
public final class IdentityException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private IdentityException(String message) {
    super(message);
  }

  public static IdentityException otherIncarnation(Uuid local, Uuid quorum) {
    return new IdentityException(
        "This node's directories belong to cluster incarnation "
            + local
            + ", but the quorum has incarnation "
            + quorum
            + ": the cluster was formed again under the same cluster id. No data was changed."
            + " To keep this node's cluster, stop the nodes of the new one, move their"
            + " directories away, and start them with --no-initial-controllers and --cluster-id."
            + " To join the new cluster, start"
            + " this node on empty directories. See \"Restore the metadata\" in docs/operate/recovery.md.");
  }

  public static IdentityException divergedHistory(Path metadataLog, long committedOffset) {
    return new IdentityException(
        metadataLog
            + " has committed metadata up to offset "
            + committedOffset
            + " that the quorum's leader lacks: a majority of the voters started from older or"
            + " empty disks. No data was changed. To keep this metadata, stop all nodes and replace"
            + " that folder on the others with a copy of this one. To accept the quorum's"
            + " metadata, move the folder out of the log directory and start with --cluster-id."
            + " See \"Restore the metadata\" in docs/operate/recovery.md.");
  }

  static IdentityException quorumRecovered() {
    return new IdentityException(
        "The quorum was recovered while this node was running. Start the node again: it then compares its logs with the recovered metadata, and joins without a vote.");
  }

  /// For a process that has served, and may have records that the other one lacks.
  public static IdentityException replaced(NodeProcess process, String otherAddress) {
    return new IdentityException(
        "Node "
            + process.nodeId()
            + " is already running at "
            + otherAddress
            + " with the same directory.id, and has replaced this process at "
            + process.address()
            + ". Both have served clients. Keep the directories of both: either may have the only"
            + " copy of some records. To continue with this one, stop the other and start this one.");
  }

  public static IdentityException duplicate(NodeProcess copy, String originalAddress) {
    return new IdentityException(
        "Node "
            + copy.nodeId()
            + " is already running at "
            + originalAddress
            + " with the same directory.id "
            + copy.directoryId()
            + ", so this process at "
            + copy.address()
            + " is a duplicate that uses a copy of its disk. To move the node, stop it before copying"
            + " the disk. To add a node, use a new node.id and empty directories.");
  }
}
