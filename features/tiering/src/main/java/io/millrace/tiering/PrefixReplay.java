package io.millrace.tiering;

import io.millrace.log.epoch.EpochFile;
import io.millrace.log.epoch.LeaderEpochs;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.producer.ProducerTable;
import io.millrace.log.tier.LogPrefix;
import io.millrace.replication.remote.LeaderRemoteOffsets;
import io.millrace.runtime.DiskFile;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.read.Chain;
import io.millrace.tiering.store.Completion;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;

/// Builds a follower's prefix if the leader's chain ends with a [partial
/// link][Chain.Link#isPartial]. No stored producer snapshot fits that offset, so all remote batches
/// are replayed. Waiting for the next upload could take forever, because writes may need this
/// follower.
record PrefixReplay(
    TierHost host, LeaderRemoteOffsets leader, byte[] epochs, Completion<LogPrefix> then) {

  void begin(List<RemoteSegment> live) {
    long end = leader.localStartOffset();
    LeaderEpochs history;
    try {
      history = EpochFile.parse(epochs).below(end);
    } catch (IOException e) {
      then.onFailed(e);
      return;
    }
    Chain chain = Chain.of(live, new Chain.Extent(leader.logStartOffset(), end, end, history));
    if (chain.missing() > 0
        || (leader.lastRemoteEpoch() >= 0
            && history.epochForOffset(end - 1) != leader.lastRemoteEpoch())) {
      then.onFailed(new IOException("the remote segments do not match the leader's log so far"));
    } else {
      next(chain.links().iterator(), new ProducerTable());
    }
  }

  private void next(Iterator<Chain.Link> links, ProducerTable producers) {
    if (!links.hasNext()) {
      then.onDone(
          new LogPrefix(
              leader.logStartOffset(), leader.localStartOffset(), epochs, producers.snapshot()));
      return;
    }
    Chain.Link link = links.next();
    host.download(link.segment().metadata(), 0, host.files(), file -> replay(file, link, producers))
        .start(host.control().then(replayed -> next(links, replayed), then::onFailed));
  }

  private static ProducerTable replay(DiskFile file, Chain.Link link, ProducerTable producers)
      throws IOException {
    var batches = BatchScanner.verifying(file, 0, file.size());
    while (batches.nextIntact()) {
      if (batches.lastOffset() >= link.from() && batches.lastOffset() < link.to()) {
        producers.replay(batches.whole(), batches.at(), batches.size());
      }
    }
    producers.onHighWatermark(link.to());
    return producers;
  }
}
