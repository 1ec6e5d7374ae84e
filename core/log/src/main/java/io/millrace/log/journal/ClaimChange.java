package io.millrace.log.journal;

import io.millrace.runtime.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The claims that one flush deletes and creates, once it has synced the segments and the topic id.
/// [Coverage] prepares and completes it.
public final class ClaimChange {

  private final int generation;
  private final List<Claim> ended;
  private List<Claim> created;
  private boolean hasFiles;

  ClaimChange(int generation, List<Claim> ended, List<Claim> created) {
    this.generation = generation;
    this.ended = ended;
    this.created = created;
  }

  int generation() {
    return generation;
  }

  List<Claim> ended() {
    return ended;
  }

  List<Claim> created() {
    return created;
  }

  boolean hasFiles() {
    return hasFiles;
  }

  public boolean isEmpty() {
    return ended.isEmpty() && created.isEmpty();
  }

  /// Durable with the next sync of the folder. A full disk gets no claims (J8). Blocks.
  ///
  /// @param sync false if the caller syncs the whole volume instead
  public void apply(Disk disk, boolean sync) throws IOException {
    for (Claim claim : ended) {
      claim.delete(disk);
    }
    hasFiles = true;
    List<Claim> stored = new ArrayList<>();
    for (Claim claim : created) {
      if (claim.create(disk, sync)) {
        stored.add(claim);
      }
    }
    created = stored;
  }

  /// Deletes the new claims of a flush that will not complete. No entry names them.
  public void discard(Disk disk) throws IOException {
    for (Claim claim : created) {
      claim.delete(disk);
    }
    hasFiles = false;
  }
}
