package io.millrace.benchmark;

import io.millrace.benchmark.busy.BesideRow;
import io.millrace.benchmark.busy.BulkReaders;
import io.millrace.benchmark.busy.BulkWriters;
import io.millrace.benchmark.busy.BusyThreads;
import io.millrace.benchmark.busy.CompactionRow;
import io.millrace.benchmark.busy.FullNodeRow;
import io.millrace.benchmark.busy.HostingRow;
import io.millrace.benchmark.busy.LastingRow;
import io.millrace.benchmark.failover.Blow;
import io.millrace.benchmark.failover.ClusterStartRow;
import io.millrace.benchmark.failover.ControllerRow;
import io.millrace.benchmark.failover.DiskFailoverRow;
import io.millrace.benchmark.failover.FailoverRow;
import io.millrace.benchmark.failover.QueueFailoverRow;
import io.millrace.benchmark.failover.SlowDiskRow;
import io.millrace.benchmark.failover.TakeoverRow;
import io.millrace.benchmark.fleet.FleetRow;
import io.millrace.benchmark.hostile.GreedyProducer;
import io.millrace.benchmark.hostile.HostileNeighbours;
import io.millrace.benchmark.keyed.ColdStartRow;
import io.millrace.benchmark.keyed.KeyedLoad;
import io.millrace.benchmark.keyed.KeyedRow;
import io.millrace.benchmark.keyed.LoopBalanceRow;
import io.millrace.benchmark.keyed.ProductionRow;
import io.millrace.benchmark.link.LinkCpuRow;
import io.millrace.benchmark.link.LinkFailoverRow;
import io.millrace.benchmark.link.LinkMemoryRow;
import io.millrace.benchmark.link.LinkRpoRow;
import io.millrace.benchmark.link.LinkThroughputRow;
import io.millrace.benchmark.queue.QueueRow;
import io.millrace.benchmark.replicated.LoadedFailoverRow;
import io.millrace.benchmark.replicated.RegionsRow;
import io.millrace.benchmark.replicated.ReplicatedRow;
import io.millrace.benchmark.replicated.SmallBatchesRow;
import io.millrace.benchmark.replicated.SteadyRow;
import io.millrace.benchmark.replicated.TransactionsRow;
import io.millrace.benchmark.rolling.RollingRestartRow;
import io.millrace.benchmark.row.CommitsRow;
import io.millrace.benchmark.row.FetchRow;
import io.millrace.benchmark.row.FirstStartRow;
import io.millrace.benchmark.row.GroupsRow;
import io.millrace.benchmark.row.IdleRow;
import io.millrace.benchmark.row.NeighboursRow;
import io.millrace.benchmark.row.PacedProduceRow;
import io.millrace.benchmark.row.PacedRow;
import io.millrace.benchmark.row.PartitionsRow;
import io.millrace.benchmark.row.ProduceRow;
import io.millrace.benchmark.row.RestartRow;
import io.millrace.benchmark.row.Row;
import io.millrace.benchmark.row.StartRow;
import io.millrace.benchmark.secure.AclsRow;
import io.millrace.benchmark.secure.ComingRow;
import io.millrace.benchmark.secure.EncryptedRow;
import io.millrace.benchmark.secure.IdleConnectionsRow;
import io.millrace.benchmark.sizing.SizingRow;
import io.millrace.benchmark.tier.BacklogRow;
import io.millrace.benchmark.tier.CatalogRow;
import io.millrace.benchmark.tier.ColdScanRow;
import io.millrace.benchmark.tier.NewReplicaRow;
import io.millrace.benchmark.tier.UploadRow;
import io.millrace.benchmark.wire.Payload;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;

/// All rows, in the order of the table.
public final class Rows {
  private static final int BULK_CONNECTIONS = 6;
  private static final int SMALL_CONNECTIONS = 16;
  private static final int DEPTH = 5;
  private static final int JSON_RECORDS = 800;

  /// The length of a [NeighboursRow] that takes a minute in a full run.
  private static final int MINUTE = 12;

  private Rows() {}

  public static List<Row> all() {
    return Stream.concat(comparisons().stream(), SizingRow.all()).toList();
  }

  private static List<Row> comparisons() {
    Payload small = Payload.random(100, 1);
    return List.of(
        new ProduceRow(
            "produce-1k",
            "produce records of 1 KiB in batches of 64 KiB, 6 connections, 5 in flight",
            Payload.randomBatch(1024),
            BULK_CONNECTIONS,
            DEPTH),
        new ProduceRow(
            "produce-100b",
            "produce records of 100 B in batches of 64 KiB, 6 connections, 5 in flight",
            Payload.randomBatch(100),
            BULK_CONNECTIONS,
            DEPTH),
        new ProduceRow(
            "produce-lz4",
            "produce 800 JSON records a batch, lz4 (sizes before compression), 6 connections",
            Payload.json(Compression.lz4().build(), JSON_RECORDS),
            BULK_CONNECTIONS,
            DEPTH),
        new ProduceRow(
            "produce-zstd",
            "produce 800 JSON records a batch, zstd (sizes before compression), 6 connections",
            Payload.json(Compression.zstd().build(), JSON_RECORDS),
            BULK_CONNECTIONS,
            DEPTH),
        new ProduceRow(
            "small-1",
            "produce one record of 100 B a request, 16 connections, 1 in flight",
            small,
            SMALL_CONNECTIONS,
            1),
        new ProduceRow(
            "small-5",
            "produce one record of 100 B a request, 16 connections, 5 in flight",
            small,
            SMALL_CONNECTIONS,
            DEPTH),
        ProduceRow.durable(
            "durable",
            "flush.messages=1: one record of 100 B a request, 64 connections and partitions",
            small,
            64),
        ProduceRow.durable(
            "lone-durable",
            "flush.messages=1: one record of 100 B a request, one connection",
            small,
            1),
        new PacedProduceRow(),
        new FetchRow(),
        new GroupsRow(),
        new PacedRow(
            "latency",
            "2,000 records/s of 100 B, one a request: from due to its arrival at the consumer"
                + " (a request is one record, produced and consumed)",
            small,
            2_000),
        new PacedRow(
            "million",
            "1,000,000 records/s of 100 B in 2,000 batches/s: from due to its arrival at the"
                + " consumer (a request is one batch, produced and consumed)",
            Payload.random(100, 500),
            2_000),
        new NeighboursRow("hostile", "1,000 hostile requests/s", MINUTE, HostileNeighbours::at),
        new NeighboursRow(
            "greedy",
            "a Java producer with a quota of 10 MB/s, which wants more",
            MINUTE,
            GreedyProducer::at),
        new BesideRow(
            new ProduceRow(
                "mixed-bulk",
                "as produce-1k, beside 6 connections that fetch from page cache",
                Payload.randomBatch(1024),
                BULK_CONNECTIONS,
                DEPTH),
            BulkReaders::hot),
        new NeighboursRow(
            "mixed-small", "6 connections that fetch from page cache", 1, BulkReaders::hot),
        new NeighboursRow(
            "mixed-cold", "3 connections that fetch from the disk", 1, BulkReaders::cold),
        new NeighboursRow(
            "mixed-paced",
            "3 connections that fetch %d MB/s from the disk"
                .formatted(BulkReaders.PACED_MEGABYTES_PER_SECOND),
            1,
            BulkReaders::coldAndPaced),
        NeighboursRow.durable(
            "mixed-durable",
            "a producer of %d MB/s to a topic that does not sync"
                .formatted(BulkWriters.MEGABYTES_PER_SECOND),
            4,
            BulkWriters::paced),
        new NeighboursRow(
            "mixed-flood",
            "%d producers at full speed".formatted(BulkWriters.FLOODING_CONNECTIONS),
            2,
            BulkWriters::flooding),
        new BesideRow(
            new ProduceRow(
                "neighbours",
                "as small-5, beside 15 busy threads",
                small,
                SMALL_CONNECTIONS,
                DEPTH),
            (_, _) -> new BusyThreads(15)),
        new PacedRow(
            "fan-out",
            "100 consumers at the end of one topic, which gets 50 batches of 64 KiB a second",
            Payload.randomBatch(1024),
            50,
            1,
            100),
        new PacedRow(
            "connections",
            "5,000 connections that each send a record of 100 B a second, and one consumer",
            small,
            5_000,
            5_000,
            1),
        new LastingRow(),
        new FullNodeRow(),
        new FirstStartRow(),
        new PartitionsRow(),
        new HostingRow(1_000),
        new HostingRow(10_000),
        new CompactionRow(),
        new StartRow(),
        new IdleRow(),
        new RestartRow(),
        new CommitsRow(),
        new FleetRow(false),
        new FleetRow(true),
        FleetRow.paced(),
        new ProductionRow(),
        new ColdStartRow(),
        new RollingRestartRow(RollingRestartRow.Load.FLEET),
        new RollingRestartRow(RollingRestartRow.Load.PRODUCTION),
        new KeyedRow("keyed-2k", KeyedLoad.plain(2_000)),
        new KeyedRow("keyed-20k", KeyedLoad.plain(20_000)),
        new LoopBalanceRow(),
        new ReplicatedRow(ReplicatedRow.Pace.BULK),
        new ReplicatedRow(ReplicatedRow.Pace.LATENCY),
        new SmallBatchesRow(false),
        new SmallBatchesRow(true),
        new TransactionsRow(TransactionsRow.Kind.SMALL),
        new TransactionsRow(TransactionsRow.Kind.PIPELINE),
        new SteadyRow(),
        new RegionsRow(),
        new LinkCpuRow(),
        new LinkRpoRow(false),
        new LinkRpoRow(true),
        new LinkThroughputRow(),
        new LinkFailoverRow(),
        new LinkMemoryRow(),
        new EncryptedRow(
            new ProduceRow(
                "produce",
                "produce records of 1 KiB in batches of 64 KiB, 6 connections, 5 in flight",
                Payload.randomBatch(1024),
                BULK_CONNECTIONS,
                DEPTH)),
        new EncryptedRow(new FetchRow()),
        new EncryptedRow(
            new ProduceRow(
                "small",
                "produce one record of 100 B a request, 16 connections, 1 in flight",
                small,
                SMALL_CONNECTIONS,
                1)),
        new ComingRow(ComingRow.Door.HANDSHAKE),
        new ComingRow(ComingRow.Door.SIGN_IN),
        new IdleConnectionsRow(),
        new AclsRow(),
        FailoverRow.secured(Blow.BROKER),
        FailoverRow.secured(Blow.CONTROLLER),
        new FailoverRow(Blow.BROKER),
        new FailoverRow(Blow.CONTROLLER),
        new FailoverRow(Blow.ROLLING),
        new FailoverRow(Blow.FROZEN),
        new FailoverRow(Blow.FROZEN_CONTROLLER),
        new LoadedFailoverRow(),
        new DiskFailoverRow(false),
        new DiskFailoverRow(true),
        new SlowDiskRow(),
        new QueueRow(QueueRow.Mode.WORK),
        new QueueRow(QueueRow.Mode.SINGLE),
        new QueueRow(QueueRow.Mode.WAITING),
        new QueueFailoverRow(),
        new UploadRow(true),
        new UploadRow(false),
        new BacklogRow(),
        new ColdScanRow(false),
        new ColdScanRow(true),
        new NewReplicaRow(),
        new CatalogRow(),
        new ControllerRow(),
        new TakeoverRow(),
        new ClusterStartRow(true),
        new ClusterStartRow(false));
  }
}
