package io.millrace.tiering;

import io.millrace.log.history.Comparison;
import io.millrace.tiering.catalog.Catalog;
import io.millrace.tiering.catalog.CatalogRecovery;
import io.millrace.tiering.catalog.Change;
import io.millrace.tiering.catalog.LocalLog;
import io.millrace.tiering.catalog.PartitionSegments;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.read.Chain;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentContent;
import io.millrace.tiering.store.SegmentStore.Done;
import io.millrace.tiering.store.transfer.Call;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/// Gives a partition that is restored from the trash its remote segments. Objects are named by
/// topic and id, so they are copied unless both stay the same. If the topic is never created, the
/// copies are deleted like those of a deleted topic. Runs on the control lane.
record RemoteRestore(
    TierHost host, Catalog catalog, TopicIdPartition target, Completion<Done> then) {

  void begin(TopicIdPartition source, Chain.Extent log) {
    findChain(host, catalog, source, log, step(chain -> restore(source, log, chain)));
  }

  /// The segments of a log in the trash. A deleted topic has no leader to add those that the
  /// catalog has lost.
  static void findChain(
      TierHost host,
      Catalog catalog,
      TopicIdPartition source,
      Chain.Extent log,
      Completion<Chain> then) {
    boolean isDeleted = catalog.image().topics().getTopic(source.topicId()) == null;
    Supplier<Chain> chain =
        () ->
            Chain.of(
                catalog.segmentsOf(source) instanceof PartitionSegments known
                    ? known.all()
                    : List.of(),
                log);
    Runnable end = () -> then.onDone(chain.get());
    catalog.confirm(
        source,
        host.control()
            .then(
                _ -> {
                  if (isDeleted
                      && catalog.segmentsOf(source) != null
                      && chain.get().missing() > 0) {
                    new CatalogRecovery(
                            host,
                            catalog,
                            source,
                            -1,
                            deletedLog(log),
                            host.control().then(_ -> end.run(), then::onFailed))
                        .begin();
                  } else {
                    end.run();
                  }
                },
                then::onFailed));
  }

  private void restore(TopicIdPartition source, Chain.Extent log, Chain chain) {
    if (chain.missing() > 0) {
      then.onFailed(
          new IOException("remote segments of " + source.topicPartition() + " are missing"));
    } else if (source.equals(target)) {
      then.onDone(Done.DONE);
    } else {
      copyNext(
          chain.links().stream()
              .filter(link -> link.from() < log.localStartOffset())
              .map(link -> link.segment().metadata())
              .iterator());
    }
  }

  /// The chain selects segments by their leader epochs, so no records are compared or saved.
  private static LocalLog deletedLog(Chain.Extent log) {
    return new LocalLog(
        log.logStartOffset(),
        log.localStartOffset(),
        log.logEndOffset(),
        Long.MAX_VALUE,
        log.epochs(),
        false,
        (_, done) -> done.onDone(Comparison.SAME),
        (_, _, _) -> Call.of(Done.DONE));
  }

  private <T> Completion<T> step(Consumer<T> next) {
    return host.control().then(next, then::onFailed);
  }

  private void copyNext(Iterator<RemoteLogSegmentMetadata> segments) {
    if (!segments.hasNext()) {
      then.onDone(Done.DONE);
      return;
    }
    RemoteLogSegmentMetadata source = segments.next();
    var copy =
        new RemoteLogSegmentMetadata(
            new RemoteLogSegmentId(target, source.remoteLogSegmentId().id()),
            source.startOffset(),
            source.endOffset(),
            source.maxTimestampMs(),
            host.brokerId(),
            host.nowMs(),
            source.segmentSizeInBytes(),
            source.segmentLeaderEpochs(),
            source.isTxnIdxEmpty());
    Consumer<Optional<CustomMetadata>> publish =
        custom ->
            write(
                new RemoteLogSegmentMetadataUpdate(
                    copy.remoteLogSegmentId(),
                    host.nowMs(),
                    custom,
                    RemoteLogSegmentState.COPY_SEGMENT_FINISHED,
                    host.brokerId()),
                () -> {
                  if (catalog.segmentsOf(target) instanceof PartitionSegments known
                      && known.isLive(copy.remoteLogSegmentId().id())) {
                    copyNext(segments);
                  } else {
                    then.onFailed(new IOException(Catalog.TOPIC + " has not accepted a copy"));
                  }
                });
    write(
        copy,
        () ->
            readIndexes(
                source,
                new EnumMap<>(IndexType.class),
                indexes -> transfer(source, copy, indexes, step(publish))));
  }

  private void write(RemoteLogMetadata record, Runnable next) {
    catalog.write(target, -1, List.of(new Change(record, null)), step(_ -> next.run()));
  }

  private void readIndexes(
      RemoteLogSegmentMetadata source,
      Map<IndexType, byte[]> indexes,
      Consumer<Map<IndexType, byte[]>> next) {
    Stream.of(IndexType.values())
        .filter(type -> !indexes.containsKey(type))
        .findFirst()
        .ifPresentOrElse(
            type ->
                host.store()
                    .readIndex(
                        source,
                        type,
                        step(content -> {
                          indexes.put(type, content);
                          readIndexes(source, indexes, next);
                        })),
            () -> next.accept(indexes));
  }

  private void transfer(
      RemoteLogSegmentMetadata source,
      RemoteLogSegmentMetadata copy,
      Map<IndexType, byte[]> indexes,
      Completion<Optional<CustomMetadata>> stored) {
    host.files()
        .submit(
            host.scratch()::create,
            step(file -> {
              Completion<Optional<CustomMetadata>> end = host.dropping(file, stored);
              host.store()
                  .download(
                      source,
                      0,
                      source.segmentSizeInBytes(),
                      file,
                      end.after(
                          _ -> host.store().upload(copy, new SegmentContent(file, indexes), end)));
            }));
  }
}
