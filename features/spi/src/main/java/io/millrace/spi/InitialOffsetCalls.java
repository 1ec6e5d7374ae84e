package io.millrace.spi;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.coordination.group.InitialOffsets;
import io.millrace.coordination.group.InitialOffsets.Growth;
import io.millrace.metadata.QuorumNode;
import io.millrace.peer.Leaders;
import io.millrace.peer.Peers;
import io.millrace.runtime.EventLoop;
import io.millrace.spi.management.BrokerFanOut;
import io.millrace.spi.management.Deadlines;
import io.millrace.spi.management.OperationRegistry;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;

/// Both sides of the request that has a broker's coordinators commit [InitialOffsets]. Thread-safe.
final class InitialOffsetCalls {
  private static final int CALL_TIMEOUT_MS = 3_000;

  /// After this time a broker reports its progress, and its writes continue.
  private static final int REPORT_MS = 1_000;

  record Commit(List<Growth> growths, boolean asCopies, List<Integer> shards) {}

  /// @param group one of the shard's groups that need offsets
  record Waiting(int shard, String group) {}

  /// A shard in neither list has not responded.
  record Progress(List<Integer> committed, List<Waiting> waiting) {}

  private static final Operation<Commit, Progress> COMMIT =
      Operation.internal("groups/added-partitions", Commit.class, new TypeReference<>() {});

  private final QuorumNode quorum;
  private final InitialOffsets offsets;
  private final EventLoop loop;
  private final BrokerFanOut brokers;

  InitialOffsetCalls(
      int nodeId, QuorumNode quorum, Peers peers, InitialOffsets offsets, EventLoop loop) {
    this.quorum = quorum;
    this.offsets = offsets;
    this.loop = loop;
    this.brokers = new BrokerFanOut(nodeId, quorum::image, peers, loop, CALL_TIMEOUT_MS);
  }

  void register(OperationRegistry registry) {
    registry.read(COMMIT, (_, request) -> commitHere(request));
  }

  /// Completes on the loop.
  CompletableFuture<Progress> commit(
      int broker, List<Integer> shards, Collection<Growth> growths, boolean asCopies) {
    var request = new Commit(List.copyOf(growths), asCopies, shards);
    return Deadlines.run(
        loop,
        CALL_TIMEOUT_MS,
        () -> brokers.isSelf(broker) ? commitHere(request) : brokers.call(broker, COMMIT, request));
  }

  private CompletableFuture<Progress> commitHere(Commit request) {
    Set<Integer> committed = new ConcurrentSkipListSet<>();
    Map<Integer, Waiting> waiting = new ConcurrentSkipListMap<>();
    var commits =
        request.shards.stream()
            .distinct()
            .filter(Leaders.coordinators(quorum.image())::containsKey)
            .map(shard ->
                offsets
                    .findReaders(shard, request.growths)
                    .thenCompose(readers -> {
                      if (!readers.isEmpty()) {
                        waiting.put(shard, new Waiting(shard, readers.getFirst().group()));
                      }
                      return offsets.commit(shard, readers.iterator(), request.asCopies);
                    })
                    .thenRun(() -> {
                      committed.add(shard);
                      waiting.remove(shard);
                    }))
            .toArray(CompletableFuture<?>[]::new);
    return Deadlines.run(loop, REPORT_MS, () -> CompletableFuture.allOf(commits))
        .handle((_, _) -> {
          // In this order, a shard that commits meanwhile is in at least one list.
          List<Waiting> unfinished = List.copyOf(waiting.values());
          return new Progress(List.copyOf(committed), unfinished);
        });
  }

  void close() {
    brokers.close();
  }
}
