package io.millrace.benchmark;

import static io.millrace.benchmark.row.RowSpec.Trait.ALONE;
import static io.millrace.benchmark.row.RowSpec.Trait.BY_NAME;
import static io.millrace.benchmark.row.RowSpec.Trait.FLOOR;
import static io.millrace.benchmark.row.RowSpec.Trait.NO_WARM_UP;
import static io.millrace.benchmark.row.RowSpec.Trait.PRINTS_RUNS;
import static io.millrace.benchmark.row.RowSpec.Trait.SEQUENTIAL;
import static io.millrace.benchmark.row.RowSpec.row;
import static io.millrace.benchmark.row.Runner.each;

import io.millrace.benchmark.batch.BatchLoad;
import io.millrace.benchmark.batch.Drift;
import io.millrace.benchmark.batch.Million;
import io.millrace.benchmark.batch.Readers;
import io.millrace.benchmark.busy.Neighbour;
import io.millrace.benchmark.busy.NeighbourLoad;
import io.millrace.benchmark.busy.Neighbours;
import io.millrace.benchmark.busy.Storm;
import io.millrace.benchmark.lifecycle.Compaction;
import io.millrace.benchmark.lifecycle.Hosting;
import io.millrace.benchmark.lifecycle.Starts;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.row.Nodes;
import io.millrace.benchmark.row.RowSpec;
import io.millrace.benchmark.secure.Acls;
import io.millrace.benchmark.secure.Connections;
import io.millrace.benchmark.wire.Payload;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;

/// All rows, in the order of the report. Those with several nodes are in [ClusterRows].
public final class Rows {
  private static final int BULK_CONNECTIONS = 6;
  private static final int SMALL_CONNECTIONS = 16;
  private static final int DEPTH = 5;
  private static final int JSON_RECORDS = 800;
  private static final Payload SMALL = Payload.SMALL;
  private static final Payload BULK = Payload.BULK;

  /// The length of a [NeighbourLoad] that takes a minute in a full run.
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
        row("durable", BatchLoad.wide(64, Topic.DURABLE))
            .titled(
                "flush.messages=1: one record of 100 B a request, 64 connections and partitions"),
        row("lone-durable", BatchLoad.wide(1, Topic.DURABLE))
            .titled("flush.messages=1: one record of 100 B a request, one connection"),
        row("paced-1k", BatchLoad.paced(BULK, 150e6 / BULK.valueBytes(), BULK_CONNECTIONS, 0))
            .titled(
                "the batches of produce-1k at 150 MB/s: from the due time to the acknowledgement"),
        row("fetch", Readers::fetch, FLOOR)
            .titled("fetch from page cache, 6 connections, answers of 1 MiB, records of 1 KiB"),
        row("groups", Readers::groups)
            .titled("four consumer groups at once, one Java consumer each, records of 1 KiB"),
        row("latency", BatchLoad.paced(SMALL, 2_000, 1, 1))
            .titled(
                "2,000 records/s of 100 B, one a request: from due to its arrival at the consumer"
                    + " (a request is one record, produced and consumed)"),
        row("million", new Million(), ALONE, SEQUENTIAL, FLOOR)
            .on(Nodes.THREE)
            .titled(
                "three nodes, 6 partitions x 3 replicas, acks=all: 1,000,000 records/s in batches of 1,000, from the due time to a consumer; 100 B unless stated"));
  }

  private static List<RowSpec> mixedLoads() {
    return List.of(
        beside("hostile", "1,000 hostile requests/s", MINUTE, Neighbours::hostile),
        beside(
            "greedy",
            "a Java producer with a quota of 10 MB/s, which wants more",
            MINUTE,
            Neighbours::throttledProducer),
        storm("metadata", "request the metadata of all partitions", Storm::ofMetadata),
        storm("connections", "reconnect", Storm::ofConnections),
        storm("groups", "commit to a new group", Storm::ofGroups),
        row("mixed-bulk", Neighbour.beside(bulk(BULK), Neighbours::cachedReaders), BY_NAME)
            .titled("as produce-1k, beside 6 connections that fetch from page cache"),
        beside(
            "mixed-small",
            "6 connections that fetch from page cache",
            1,
            Neighbours::cachedReaders),
        beside("mixed-cold", "3 connections that fetch from the disk", 1, Neighbours::diskReaders),
        beside(
            "mixed-paced",
            "3 connections that fetch %d MB/s from the disk"
                .formatted(Neighbours.READ_MEGABYTES_PER_SECOND),
            1,
            Neighbours::pacedDiskReaders),
        row(
                "mixed-durable",
                new NeighbourLoad(Neighbours::pacedWriter, 4, 0, Topic.DURABLE),
                BY_NAME,
                PRINTS_RUNS)
            .titled(
                "flush.messages=1: 1,000 records/s of 100 B beside a producer of 100"
                    + " MB/s to a topic that does not sync: from due to acknowledged"),
        beside("mixed-flood", "6 producers at full speed", 2, 2, Neighbours::unpacedWriters),
        row("neighbours", Neighbour.beside(small(DEPTH), Neighbours.busyThreads(15)), BY_NAME)
            .titled("as small-5, beside 15 busy threads"),
        row("fan-out", BatchLoad.paced(BULK, 50, 1, 100), BY_NAME)
            .titled(
                "100 consumers at the end of one topic, which gets 50 batches of 64 KiB a second"),
        row("connections", BatchLoad.paced(SMALL, 5_000, 5_000, 1), BY_NAME)
            .titled(
                "5,000 connections that each send a record of 100 B a second, and one consumer"));
  }

  private static List<RowSpec> lifecycle() {
    return List.of(
        row("steady", new Drift(), BY_NAME, NO_WARM_UP)
            .withMaxRuns(1)
            .titled(
                "30 minutes (30 s with --quick) of 100 B a request at 70 % of what the broker takes:"
                    + " from due to the consumer, in the last sixth"),
        row("many-partitions", each(Starts::withManyPartitions), BY_NAME, ALONE, NO_WARM_UP)
            .withMaxRuns(1)
            .titled(
                "100,000 partitions (10,000 with --quick) with a record each: memory, and restart after"
                    + " kill -9 until every one serves"),
        row("first-start", each(Starts::first), BY_NAME, ALONE, NO_WARM_UP)
            .titled("a new node, from exec of the JVM to the first complete Metadata answer"),
        row("partitions", each(Hosting::largeTopic), NO_WARM_UP)
            .titled(
                "a topic of 2,000 partitions (500 with --quick): until metadata names every leader, and"
                    + " until every partition serves"),
        hosting("hosting-1k", 1_000),
        hosting("hosting-10k", 10_000),
        row("compaction", new Compaction(), BY_NAME, NO_WARM_UP)
            .titled(
                "1,000 dirty partitions of 100 records: from the first compacted one to the last"),
        row("start", Starts::clean, ALONE, NO_WARM_UP)
            .titled("clean restart, from exec of the JVM to the first complete Metadata answer"),
        row("idle", each(Hosting::idle), ALONE, NO_WARM_UP)
            .withMaxRuns(2)
            .titled("memory and CPU of a broker that nobody uses, some seconds after its start"),
        row("restart", each(Starts::afterKill), ALONE, NO_WARM_UP)
            .withMaxRuns(1)
            .titled(
                "kill -9 with 2,000 partitions and 10 GB just written (500 and 128 MiB with --quick), and"
                    + " restart until every partition serves"),
        row("commits", Starts::withCommits, SEQUENTIAL, ALONE, NO_WARM_UP)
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
        row("secure-handshakes", Connections::handshakes, ALONE, BY_NAME)
            .titled("full TLS 1.3 handshakes, with an RSA key of 2,048 bits" + steps),
        row("secure-sign-ins", Connections::authentications, ALONE, BY_NAME)
            .titled("users who sign in with SCRAM-SHA-256, without TLS" + steps),
        row("secure-idle", each(Connections::idle), ALONE, BY_NAME, NO_WARM_UP)
            .withMaxRuns(2)
            .titled(
                "%,d idle connections with TLS 1.3: memory over that of the node before"
                    .formatted(Connections.IDLE)),
        row("secure-acls", Acls::new, ALONE, BY_NAME)
            .titled(
                "produce one record of 100 B a request, 16 connections, 1 in flight, without TLS, to a"
                    + " node with %,d ACLs, and the same without ACLs".formatted(Acls.COUNT)));
  }

  private static BatchLoad bulk(Payload payload) {
    return BatchLoad.closed(payload, BULK_CONNECTIONS, DEPTH);
  }

  private static BatchLoad small(int depth) {
    return BatchLoad.closed(SMALL, SMALL_CONNECTIONS, depth);
  }

  private static RowSpec beside(String name, String others, int length, Neighbour.Start start) {
    return beside(name, others, length, 0, start);
  }

  private static RowSpec beside(
      String name, String others, int length, double lead, Neighbour.Start start) {
    return row(name, new NeighbourLoad(start, length, lead, Map.of()), BY_NAME, PRINTS_RUNS)
        .titled("1,000 records/s of 100 B beside " + others + ": from due to acknowledged");
  }

  private static RowSpec storm(String name, String action, Neighbour.Start start) {
    String others = "%d clients that each %s ten times a second".formatted(Storm.CLIENTS, action);
    return beside("bad-neighbour-" + name, others, 1, 0.5, start);
  }

  private static RowSpec hosting(String name, int partitions) {
    String title =
        " empty partitions in topics of ten: CPU while idle, and per creation of a topic";
    return row(name, Hosting.of(partitions), BY_NAME, NO_WARM_UP).titled(partitions + title);
  }

  private static RowSpec encrypted(String name, String load) {
    RowSpec plain = loads().stream().filter(row -> row.name().equals(load)).findAny().orElseThrow();
    return row(name, Connections.encrypted(plain.runner()), ALONE, BY_NAME)
        .titled(plain.title() + ", with TLS 1.3");
  }
}
