package io.millrace.tiering.lead;

import io.millrace.tiering.read.TierView;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentStore.Done;
import org.jspecify.annotations.Nullable;

/// One kind of work of a partition's leader.
@FunctionalInterface
interface Duty {

  /// The next piece of this work; null where there is none. Changes neither catalog nor store.
  @Nullable Task decide(TierView view);

  /// Begun in the step that decided it, or never.
  @FunctionalInterface
  interface Task {
    void begin(Completion<Done> then);
  }
}
