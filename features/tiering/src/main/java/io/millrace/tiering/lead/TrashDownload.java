package io.millrace.tiering.lead;

import io.millrace.log.format.DamagedBatchException;
import io.millrace.log.hosted.HostedLog;
import io.millrace.tiering.catalog.LocalLog;
import io.millrace.tiering.host.PartitionTier;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.host.TierLane;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.DamagedObjectException;
import io.millrace.tiering.store.PartitionManifest;
import io.millrace.tiering.store.SegmentStore.Done;
import io.millrace.tiering.store.transfer.Call;
import io.millrace.trash.LogTrash;
import io.millrace.trash.TrashImport;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Queue;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies undone remote records into the leader's trash, one segment at a time. Runs on the upload
/// lane of the log's directory.
public final class TrashDownload {
  private static final Logger LOG = LoggerFactory.getLogger(TrashDownload.class);

  private final Reign reign;
  private final TierHost host;
  private final TierLane lane;
  private final LogTrash trash;
  private final TrashImport target;
  private final Queue<RemoteLogSegmentMetadata> remaining;
  private final Completion<Done> then;

  private TrashDownload(
      Reign reign, Uuid id, List<RemoteLogSegmentMetadata> segments, Completion<Done> then) {
    HostedLog hosted = reign.partition().hosted();
    this.reign = reign;
    this.host = reign.host();
    this.lane = host.uploads().of(hosted.directory());
    this.trash = LogTrash.of(hosted.trashable());
    this.target = trash.newImport(id);
    this.remaining = new ArrayDeque<>(segments);
    this.then = then;
  }

  /// A deposed leader also lacks remote records, so the controller is asked first.
  public static LocalLog.Saver saver(Reign reign, LeaderCheck leader) {
    return (id, startOffset, segments) -> {
      Call<Done> download =
          then ->
              leader.confirm(
                  reign,
                  reign.then(
                      _ -> new TrashDownload(reign, id, segments, then).begin(startOffset), then));
      var saved =
          PartitionManifest.empty(reign.partition().id(), reign.leaderEpoch())
              .withSegments(startOffset, segments);
      return download.flatMap(
          _ -> then -> reign.host().store().metadata().writeUnresolved(id, saved, then));
    };
  }

  private void begin(long startOffset) {
    run(
        () -> target.begin(startOffset),
        isNew -> {
          if (isNew) {
            next();
          } else {
            then.onDone(Done.DONE);
          }
        });
  }

  private <T> void run(TierLane.Job<T> job, Consumer<T> next) {
    lane.submit(job, lane.then(next, this::fail));
  }

  private void next() {
    if (reign.partition().leaderEpoch() > reign.leaderEpoch()
        || new PartitionTier(reign.partition()).hasLeft()) {
      fail(Upload.overtaken());
    } else if (remaining.isEmpty()) {
      run(target::commit, this::onCommitted);
    } else {
      run(target::availableBytes, this::copyNext);
    }
  }

  /// The download needs a scratch file too.
  private void copyNext(long availableBytes) {
    LongSummaryStatistics sizes =
        remaining.stream()
            .mapToLong(RemoteLogSegmentMetadata::segmentSizeInBytes)
            .summaryStatistics();
    long shortage = sizes.getSum() + sizes.getMax() - availableBytes;
    RemoteLogSegmentMetadata segment = remaining.remove();
    if (shortage > 0) {
      skipIfPermitted(segment, "the log directory needs " + shortage + " more free bytes");
      return;
    }
    long end = remaining.isEmpty() ? Long.MAX_VALUE : remaining.element().startOffset();
    host.download(
            segment,
            0,
            lane,
            file -> {
              target.append(file, end);
              return Done.DONE;
            })
        .retry(DamagedObjectException.class, DamagedObjectException.READ_ATTEMPTS)
        .start(lane.then(_ -> next(), failure -> onCopyFailed(segment, failure)));
  }

  private void onCopyFailed(RemoteLogSegmentMetadata segment, IOException failure) {
    switch (failure) {
      case NoSuchFileException _, DamagedObjectException _, DamagedBatchException _ ->
          skipIfPermitted(
              segment, "a segment is missing or damaged (" + failure.getMessage() + ")");
      default -> fail(failure);
    }
  }

  private void skipIfPermitted(RemoteLogSegmentMetadata segment, String reason) {
    if (trash.isEnabled()) {
      fail(
          new IOException(
              "undone records must be saved in the trash first, but "
                  + reason
                  + ". Correct that, or set trash.enable=false on the topic to save only the other records"));
      return;
    }
    LOG.error(
        "{}: the undone offsets {} to {} are not saved: {}",
        reign.partition().topicPartition(),
        segment.startOffset(),
        segment.endOffset(),
        reason);
    next();
  }

  private void onCommitted(Path folder) {
    LOG.error(
        "{} may lack keys: remote compaction kept only their latest values, which the log has lost. The undone records are saved in {}",
        reign.partition().topicPartition(),
        folder);
    then.onDone(Done.DONE);
  }

  private void fail(IOException failure) {
    try {
      target.abort();
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
    then.onFailed(failure);
  }
}
