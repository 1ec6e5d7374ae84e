package io.millrace.linking.cut;

import java.util.ArrayList;
import java.util.List;

/// A PrepareCommit record, and the parts whose markers have been matched with it.
final class Commit {

  final LogEvent.PrepareCommit record;
  final List<Part> parts = new ArrayList<>();
  int missingMarkers;

  Commit(LogEvent.PrepareCommit record) {
    this.record = record;
  }

  /// A part that is kept stays so.
  void mark(Part.State state) {
    for (Part part : parts) {
      if (part.state != Part.State.KEPT) {
        part.state = state;
      }
    }
  }

  /// Exempts the transaction from the rules of the cut: each part is kept on its own.
  void exempt() {
    mark(Part.State.KEPT);
    parts.clear();
  }
}
