package io.millrace.simulation.model;

/// The outcome of an acknowledged record. It is *checked* if the model has read it, and otherwise
/// *excused* by an event that names it.
public enum Fate {
  /// In its topic, in the cluster that acknowledged it.
  KEPT,
  /// In a side topic.
  SAVED,
  /// In another cluster, after a command removed it here or this cluster stopped mirroring.
  MIRRORED,
  /// In a stopped mirror, behind an open transaction.
  UNSTABLE,
  /// On disk, in a log that restored metadata does not list.
  UNLISTED,
  /// A command removed it, and it has returned from the trash.
  RESTORED,

  /// A later record has its key.
  REPLACED,
  /// The retention that its topic was created with has reached it.
  EXPIRED,
  /// A preset's trim covered its offset. Presets do not use the trash.
  TRIMMED,
  /// A command removed it, and another one purged the trash.
  PURGED,
  /// A command removed it, it has not returned, and [TrashDamage] has seen faults destroy its
  /// copies.
  TRASH_DESTROYED,
  /// A command separated it from the marker of its transaction.
  MARKER_LOST,
  /// It was committed after the backup to which all disks returned.
  UNDONE,
  /// Remote compaction replaced it with a record that was undone, which `health` reports.
  KEY_MISSING,
  /// A restore undid a healing or a deletion that had removed its remote segment, which the cluster
  /// reports.
  UNREADABLE,
  /// It precedes the local records of a tiered log that restored metadata does not list.
  UNLISTED_REMOTE;

  public boolean isExcused() {
    return compareTo(REPLACED) >= 0;
  }
}
