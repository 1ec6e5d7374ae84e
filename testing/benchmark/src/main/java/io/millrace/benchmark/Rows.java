package io.millrace.benchmark;

import static io.millrace.benchmark.row.RowSpec.Trait.ALONE;
import static io.millrace.benchmark.row.RowSpec.Trait.BY_NAME;
import static io.millrace.benchmark.row.RowSpec.Trait.FLOOR;
import static io.millrace.benchmark.row.RowSpec.Trait.NO_WARM_UP;
import static io.millrace.benchmark.row.RowSpec.Trait.PRINTS_RUNS;
import static io.millrace.benchmark.row.RowSpec.row;

import io.millrace.benchmark.busy.BesideRow;
import io.millrace.benchmark.busy.BulkReaders;
import io.millrace.benchmark.busy.BulkWriters;
import io.millrace.benchmark.busy.BusyThreads;
import io.millrace.benchmark.busy.CompactionRow;
import io.millrace.benchmark.busy.FullNodeRow;
import io.millrace.benchmark.busy.HostingRow;
import io.millrace.benchmark.busy.LastingRow;
import io.millrace.benchmark.busy.Storm;
import io.millrace.benchmark.hostile.GreedyProducer;
import io.millrace.benchmark.hostile.HostileNeighbours;
import io.millrace.benchmark.row.CommitsRow;
import io.millrace.benchmark.row.FetchRow;
import io.millrace.benchmark.row.FirstStartRow;
import io.millrace.benchmark.row.GroupsRow;
import io.millrace.benchmark.row.IdleRow;
import io.millrace.benchmark.row.Neighbours;
import io.millrace.benchmark.row.NeighboursRow;
import io.millrace.benchmark.row.PacedProduceRow;
import io.millrace.benchmark.row.PacedRow;
import io.millrace.benchmark.row.PartitionsRow;
import io.millrace.benchmark.row.ProduceRow;
import io.millrace.benchmark.row.RestartRow;
import io.millrace.benchmark.row.Row;
import io.millrace.benchmark.row.RowSpec;
import io.millrace.benchmark.row.StartRow;
import io.millrace.benchmark.secure.Acls;
import io.millrace.benchmark.secure.AclsRow;
import io.millrace.benchmark.secure.ComingRow;
import io.millrace.benchmark.secure.EncryptedRow;
import io.millrace.benchmark.secure.IdleConnectionsRow;
import io.millrace.benchmark.wire.Payload;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;

/// All rows, in the order of the report. Those with several nodes are in [ClusterRows].
public final class Rows {
  private static final int BULK_CONNECTIONS = 6;
  private static final int SMALL_CONNECTIONS = 16;
  private static final int DEPTH = 5;
  private static final int JSON_RECORDS = 800;
  private static final Payload SMALL = Payload.random(100, 1);
  private static final Payload BULK = Payload.randomBatch(1024);

  /// The length of a [NeighboursRow] that takes a minute in a full run.
  private static final int MINUTE = 12;

  private Rows() {}

  public static List<RowSpec> all() {
    return Stream.of(
            loads(),
            mixedLoads(),
            lifecycle(),
            ClusterRows.replication(),
            ClusterRows.links(),
            security(),
            ClusterRows.failovers(),
            ClusterRows.queuesAndTiers(),
            ClusterRows.metadata(),
            ClusterRows.sizing())
        .flatMap(List::stream)
        .toList();
  }

  private static List<RowSpec> loads() {
    return List.of(
        row("produce-1k", bulk(BULK), FLOOR)
            .titled("produce records of 1 KiB in batches of 64 KiB, 6 connections, 5 in flight"),
        row("produce-100b", bulk(Payload.randomBatch(100)), FLOOR)
            .titled("produce records of 100 B in batches of 64 KiB, 6 connections, 5 in flight"),
        row("produce-lz4", bulk(Payload.json(Compression.lz4().build(), JSON_RECORDS)), FLOOR)
            .titled(
                "produce 800 JSON records a batch, lz4 (sizes before compression), 6 connections"),
        row("produce-zstd", bulk(Payload.json(Compression.zstd().build(), JSON_RECORDS)), FLOOR)
            .titled(
                "produce 800 JSON records a batch, zstd (sizes before compression), 6 connections"),
        row("small-1", small(1), FLOOR)
            .titled("produce one record of 100 B a request, 16 connections, 1 in flight"),
        row("small-5", small(DEPTH), FLOOR)
            .titled("produce one record of 100 B a request, 16 connections, 5 in flight"),
        row("durable", ProduceRow.durable(SMALL, 64))
            .titled(
                "flush.messages=1: one record of 100 B a request, 64 connections and partitions"),
        row("lone-durable", ProduceRow.durable(SMALL, 1))
            .titled("flush.messages=1: one record of 100 B a request, one connection"),
        row("paced-1k", new PacedProduceRow())
            .titled(
                "the batches of produce-1k at %d MB/s: from the due time to the acknowledgement"
                    .formatted(PacedProduceRow.MEGABYTES_PER_SECOND)),
        row("fetch", new FetchRow(), FLOOR)
            .titled("fetch from page cache, 6 connections, answers of 1 MiB, records of 1 KiB"),
        row("groups", new GroupsRow())
            .titled("four consumer groups at once, one Java consumer each, records of 1 KiB"),
        row("latency", new PacedRow(SMALL, 2_000))
            .titled(
                "2,000 records/s of 100 B, one a request: from due to its arrival at the consumer"
                    + " (a request is one record, produced and consumed)"),
        row("million", new PacedRow(Payload.random(100, 500), 2_000))
            .titled(
                "1,000,000 records/s of 100 B in 2,000 batches/s: from due to its arrival at the"
                    + " consumer (a request is one batch, produced and consumed)"));
  }

  private static List<RowSpec> mixedLoads() {
    return List.of(
        beside("hostile", "1,000 hostile requests/s", MINUTE, HostileNeighbours::at),
        beside(
            "greedy",
            "a Java producer with a quota of 10 MB/s, which wants more",
            MINUTE,
            GreedyProducer::at),
        storm("metadata", "request the metadata of all partitions", Storm::ofMetadata),
        storm("connections", "reconnect", (_, topic) -> Storm.ofConnections(topic)),
        storm("groups", "commit to a new group", (_, topic) -> Storm.ofGroups(topic)),
        row("mixed-bulk", new BesideRow(bulk(BULK), BulkReaders::hot), BY_NAME)
            .titled("as produce-1k, beside 6 connections that fetch from page cache"),
        beside("mixed-small", "6 connections that fetch from page cache", 1, BulkReaders::hot),
        beside("mixed-cold", "3 connections that fetch from the disk", 1, BulkReaders::cold),
        beside(
            "mixed-paced",
            "3 connections that fetch %d MB/s from the disk"
                .formatted(BulkReaders.PACED_MEGABYTES_PER_SECOND),
            1,
            BulkReaders::coldAndPaced),
        row("mixed-durable", NeighboursRow.durable(4, BulkWriters::paced), BY_NAME, PRINTS_RUNS)
            .titled(
                "flush.messages=1: 1,000 records/s of 100 B beside a producer of "
                    + BulkWriters.MEGABYTES_PER_SECOND
                    + " MB/s to a topic that does not sync: from due to acknowledged"),
        beside(
            "mixed-flood",
            "%d producers at full speed".formatted(BulkWriters.FLOODING_CONNECTIONS),
            2,
            BulkWriters::flooding),
        row("neighbours", new BesideRow(small(DEPTH), (_, _) -> new BusyThreads(15)), BY_NAME)
            .titled("as small-5, beside 15 busy threads"),
        row("fan-out", new PacedRow(BULK, 50, 1, 100), BY_NAME)
            .titled(
                "100 consumers at the end of one topic, which gets 50 batches of 64 KiB a second"),
        row("connections", new PacedRow(SMALL, 5_000, 5_000, 1), BY_NAME)
            .titled(
                "5,000 connections that each send a record of 100 B a second, and one consumer"));
  }

  private static List<RowSpec> lifecycle() {
    return List.of(
        row("steady", new LastingRow(), BY_NAME, NO_WARM_UP)
            .withMaxRuns(1)
            .titled(
                "30 minutes (30 s with --quick) of 100 B a request at 70 % of what the broker takes:"
                    + " from due to the consumer, in the last sixth"),
        row("many-partitions", new FullNodeRow(), BY_NAME, ALONE, NO_WARM_UP)
            .withMaxRuns(1)
            .titled(
                "100,000 partitions (10,000 with --quick) with a record each: memory, and restart after"
                    + " kill -9 until every one serves"),
        row("first-start", new FirstStartRow(), BY_NAME, ALONE, NO_WARM_UP)
            .titled("a new node, from exec of the JVM to the first complete Metadata answer"),
        row("partitions", new PartitionsRow(), NO_WARM_UP)
            .titled(
                "a topic of 2,000 partitions (500 with --quick): until metadata names every leader, and"
                    + " until every partition serves"),
        hosting("hosting-1k", 1_000),
        hosting("hosting-10k", 10_000),
        row("compaction", new CompactionRow(), BY_NAME, NO_WARM_UP)
            .titled(
                "1,000 dirty partitions of 100 records: from the first compacted one to the last"),
        row("start", new StartRow(), ALONE, NO_WARM_UP)
            .titled("clean restart, from exec of the JVM to the first complete Metadata answer"),
        row("idle", new IdleRow(), ALONE, NO_WARM_UP)
            .withMaxRuns(2)
            .titled("memory and CPU of a broker that nobody uses, some seconds after its start"),
        row("restart", new RestartRow(), ALONE, NO_WARM_UP)
            .withMaxRuns(1)
            .titled(
                "kill -9 with 2,000 partitions and 10 GB just written (500 and 128 MiB with --quick), and"
                    + " restart until every partition serves"),
        row("commits", new CommitsRow(), ALONE, NO_WARM_UP)
            .withMaxRuns(2)
            .titled(
                "clean restart with 10 million committed offsets (1 million with --quick) in one"
                    + " partition of __consumer_offsets, until the group's offsets are answered"));
  }

  private static List<RowSpec> security() {
    String steps = ": connect, ask for ApiVersions, close";
    return List.of(
        encrypted("secure-produce", "produce-1k"),
        encrypted("secure-fetch", "fetch"),
        encrypted("secure-small", "small-1"),
        row("secure-handshakes", new ComingRow(ComingRow.Door.HANDSHAKE), ALONE, BY_NAME)
            .titled("full TLS 1.3 handshakes, with an RSA key of 2,048 bits" + steps),
        row("secure-sign-ins", new ComingRow(ComingRow.Door.SIGN_IN), ALONE, BY_NAME)
            .titled("users who sign in with SCRAM-SHA-256, without TLS" + steps),
        row("secure-idle", new IdleConnectionsRow(), ALONE, BY_NAME, NO_WARM_UP)
            .withMaxRuns(2)
            .titled(
                "%,d idle connections with TLS 1.3: memory over that of the node before"
                    .formatted(IdleConnectionsRow.CONNECTIONS)),
        row("secure-acls", new AclsRow(), ALONE, BY_NAME)
            .titled(
                "produce one record of 100 B a request, 16 connections, 1 in flight, without TLS, to a"
                    + " node with %,d ACLs, and the same without ACLs".formatted(Acls.COUNT)));
  }

  private static Row bulk(Payload payload) {
    return new ProduceRow(payload, BULK_CONNECTIONS, DEPTH);
  }

  private static Row small(int depth) {
    return new ProduceRow(SMALL, SMALL_CONNECTIONS, depth);
  }

  private static RowSpec beside(String name, String others, int length, Neighbours.Arrival start) {
    return row(name, new NeighboursRow(length, start), BY_NAME, PRINTS_RUNS)
        .titled("1,000 records/s of 100 B beside " + others + ": from due to acknowledged");
  }

  private static RowSpec storm(String name, String action, Neighbours.Arrival start) {
    String others = "%d clients that each %s ten times a second".formatted(Storm.CLIENTS, action);
    return beside("bad-neighbour-" + name, others, 1, start);
  }

  private static RowSpec hosting(String name, int partitions) {
    String title =
        " empty partitions in topics of ten: CPU while idle, and per creation of a topic";
    return row(name, new HostingRow(partitions), BY_NAME, NO_WARM_UP).titled(partitions + title);
  }

  private static RowSpec encrypted(String name, String load) {
    RowSpec plain = loads().stream().filter(row -> row.name().equals(load)).findAny().orElseThrow();
    return row(name, new EncryptedRow(plain.runner()), ALONE, BY_NAME)
        .titled(plain.title() + ", with TLS 1.3");
  }
}
