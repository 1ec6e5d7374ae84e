package io.millrace.tiering.lead;

import io.millrace.tiering.read.Chain;
import io.millrace.tiering.read.TierView;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds offsets before the local start that no remote segment has.
///
/// At the log's beginning that is harmless: a crash has brought back a start below what was
/// deleted. Further on it follows from an unclean election, or from tiering that was switched off
/// and on.
final class Gaps {

  private static final Logger LOG = LoggerFactory.getLogger(Gaps.class);

  private final Reign reign;
  private boolean confirming;

  Gaps(Reign reign) {
    this.reign = reign;
  }

  void look(TierView view) {
    if (!confirming && (!view.isWhole() || firstOffset(view) > view.log().logStartOffset())) {
      confirming = true;
      reign
          .catalog()
          .confirm(
              view.partition().id(),
              reign.host().control().then(_ -> onConfirmed(), _ -> confirming = false));
    }
  }

  private void onConfirmed() {
    confirming = false;
    TierView view = reign.view();
    if (view == null || view.missing() == 0) {
      return;
    }
    long first = firstOffset(view);
    if (first > view.log().logStartOffset()) {
      LOG.warn(
          "{} begins at offset {}: remote storage has no segment from offset {} on",
          view.partition().topicPartition(),
          first,
          view.log().logStartOffset());
      view.partition().tier().raiseStart(first);
    } else {
      LOG.error(
          "{} has {} offsets that are neither on disk nor in remote storage. Consumers skip them",
          view.partition().topicPartition(),
          view.missing());
      reign.keeper().acceptGaps(reign.leaderEpoch());
    }
  }

  private static long firstOffset(TierView view) {
    List<Chain.Link> links = view.chain().links();
    return links.isEmpty() ? view.log().localStartOffset() : links.getFirst().from();
  }
}
