package io.millrace.tiering.lead;

import io.millrace.tiering.catalog.Change;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.host.TierTraffic;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentStore.Done;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;

/// Deletes the objects of discarded segments, then has the catalog forget those that are gone.
final class Deletion {

  static final int AT_ONCE = 32;

  private final TierHost host;
  private final BiConsumer<List<Change>, Completion<Done>> write;
  private final List<RemoteSegment> segments;
  private final Completion<Done> then;
  private final List<Change> gone = new ArrayList<>();
  private final List<IOException> failures = new ArrayList<>();

  Deletion(
      TierHost host,
      BiConsumer<List<Change>, Completion<Done>> write,
      List<RemoteSegment> segments,
      Completion<Done> then) {
    this.host = host;
    this.write = write;
    this.segments = segments;
    this.then = then;
  }

  void begin() {
    for (RemoteSegment segment : segments) {

      Completion<Done> outcome = host.control().then(_ -> onDeleted(segment), this::onFailed);
      RemoteRemoval.discarded(
          host,
          segment,
          host.traffic()
              .counted(
                  TierTraffic.Call.DELETE, segment.partition().topic(), segment.size(), outcome));
    }
  }

  private void onDeleted(RemoteSegment segment) {
    gone.add(Change.of(host, segment, RemoteLogSegmentState.DELETE_SEGMENT_FINISHED));
    maybeEnd();
  }

  private void onFailed(IOException failure) {
    failures.add(failure);
    maybeEnd();
  }

  private void maybeEnd() {
    if (failures.size() == segments.size()) {
      then.onFailed(failures.getFirst());
    } else if (gone.size() + failures.size() == segments.size()) {
      write.accept(gone, then);
    }
  }
}
