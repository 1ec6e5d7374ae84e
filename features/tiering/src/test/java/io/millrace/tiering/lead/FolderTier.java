package io.millrace.tiering.lead;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.LogEnvironment;
import io.millrace.log.LogOpenState;
import io.millrace.log.LogRead;
import io.millrace.log.LogReports;
import io.millrace.log.PartitionLog;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.compact.CompactorSettings;
import io.millrace.log.config.LogConfig;
import io.millrace.log.tier.RemoteRead;
import io.millrace.log.tier.SealedSegment;
import io.millrace.log.tier.SegmentExport;
import io.millrace.runtime.real.RealWorld;
import io.millrace.tiering.catalog.Compacted;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.host.Scratch;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.host.TieringSettings;
import io.millrace.tiering.read.Chain;
import io.millrace.tiering.read.ChainReader;
import io.millrace.tiering.read.RemoteCache;
import io.millrace.tiering.store.SegmentStore;
import io.millrace.tiering.store.StoreBench;
import io.millrace.tiering.store.open.SegmentStores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.jspecify.annotations.Nullable;

/// One log whose segments go into a folder as a leader sends them, and the cache to read them
/// through.
final class FolderTier implements AutoCloseable {

  static final long CACHE_BYTES = 10 << 20;
  private static final TopicIdPartition ORDERS = new TopicIdPartition(new Uuid(1, 2), 0, "orders");

  private final RealWorld world = RealWorld.builder().loops(1).build();
  final PartitionLog log;
  final TierHost host;
  final RemoteCache cache;
  final List<RemoteSegment> segments = new CopyOnWriteArrayList<>();
  private int uploads;

  /// The map of compaction holds 192 keys.
  FolderTier(Path directory) throws IOException {
    log =
        PartitionLog.open(
            new LogEnvironment(world, LogReports.NONE),
            directory.resolve("orders-0"),
            LogConfig.DEFAULTS,
            LogOpenState.unknown(Uuid.ZERO_UUID));
    TieringSettings settings =
        TieringSettings.of(
            "cluster",
            Map.of(),
            new AbstractConfig(
                AbstractKafkaConfig.CONFIG_DEF,
                Map.of("process.roles", "broker", "node.id", "1", "controller.listener.names", "C"),
                false),
            CACHE_BYTES,
            new CompactorSettings(true, 0, 0, Double.MAX_VALUE));
    SegmentStore store =
        SegmentStores.open(
            Map.of("tier.store", "file:" + directory.resolve("store")), world, directory);
    host =
        TierHost.of(
            1,
            world,
            store,
            new Scratch(world.disk(), () -> directory.resolve("cache")),
            () -> settings);
    cache = new RemoteCache(host);
  }

  static SimpleRecord record(long timestampMs, String key, @Nullable String value) {
    return new SimpleRecord(timestampMs, Utils.utf8(key), value == null ? null : Utils.utf8(value));
  }

  void write(SimpleRecord... records) {
    write(Compression.NONE, records);
  }

  void write(Compression codec, SimpleRecord... records) {
    append(MemoryRecords.withRecords(log.logEndOffset(), codec, 0, records));
  }

  void writeInTransaction(long producer, SimpleRecord record) {
    append(
        MemoryRecords.withTransactionalRecords(
            log.logEndOffset(), Compression.NONE, producer, (short) 0, 0, 0, record));
  }

  void abort(long producer) {
    append(
        MemoryRecords.withEndTransactionMarker(
            log.logEndOffset(),
            0,
            0,
            producer,
            (short) 0,
            new EndTransactionMarker(ControlRecordType.ABORT, 0)));
  }

  void append(MemoryRecords batch) {
    assertThat(log.appendAsFollower(batch.buffer(), 0, batch.sizeInBytes(), 0))
        .isInstanceOf(AppendOutcome.Appended.class);
  }

  /// Seals the active segment, and uploads it.
  void copy() throws IOException {
    long base = log.activeSegmentBaseOffset();
    log.roll();
    SegmentExport export =
        Objects.requireNonNull(
            log.tierable().export(log.tierable().sealed(base, Long.MAX_VALUE).getFirst()));
    try {
      upload(export, null);
    } finally {
      export.batches().release();
    }
  }

  void upload(SegmentExport export, @Nullable Compacted compacted) throws IOException {
    Parcel parcel = Parcel.pack(export, export.segment().baseOffset(), Long.MAX_VALUE, _ -> {});
    SealedSegment packed = parcel.segment();
    RemoteSegment segment =
        new RemoteSegment(
            ORDERS,
            1,
            ++uploads,
            packed.baseOffset(),
            packed.endOffset(),
            packed.size(),
            packed.timestampMs(),
            0,
            new long[0],
            !export.aborted().isEmpty(),
            null,
            compacted,
            RemoteLogSegmentState.COPY_SEGMENT_FINISHED,
            false,
            1,
            0,
            0);
    StoreBench.<Optional<CustomMetadata>>await(
        then -> host.store().upload(segment.metadata(), parcel.content(), then));
    segments.add(segment);
  }

  Chain chain() {
    return Chain.of(
        segments,
        new Chain.Extent(0, log.activeSegmentBaseOffset(), log.logEndOffset(), log.epochs()));
  }

  /// Asks again whenever the reader is woken, until it has an answer.
  RemoteRead ask(Function<ChainReader, RemoteRead> question) throws InterruptedException {
    Semaphore woken = new Semaphore(0);
    ChainReader reader = new ChainReader(chain(), cache, woken::release);
    RemoteRead read;
    while ((read = question.apply(reader)) == RemoteRead.None.LOADING) {
      assertThat(woken.tryAcquire(2, TimeUnit.MINUTES)).as("the reader is woken").isTrue();
    }
    assertThat(cache.bytes()).isLessThanOrEqualTo(CACHE_BYTES);
    return read;
  }

  RemoteRead read(long offset, long endOffset) throws InterruptedException {
    return ask(
        reader -> reader.read(offset, endOffset, 1 << 20, true, log.activeSegmentBaseOffset()));
  }

  /// As a consumer does, without markers.
  List<Record> readAll(long offset, long endOffset) throws Exception {
    List<Record> all = new ArrayList<>();
    for (long next = offset; next < endOffset; ) {
      for (RecordBatch batch : load(read(next, endOffset)).batches()) {
        if (!batch.isControlBatch()) {
          batch.forEach(all::add);
        }
        next = batch.nextOffset();
      }
    }
    return all;
  }

  static MemoryRecords load(RemoteRead read) throws IOException {
    return new LogRead.Data(((RemoteRead.Batches) read).slice(), false).loadRecords();
  }

  @Override
  public void close() {
    host.close();
    log.abandon();
    world.close();
  }
}
