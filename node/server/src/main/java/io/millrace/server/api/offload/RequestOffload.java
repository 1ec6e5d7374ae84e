package io.millrace.server.api.offload;

import io.millrace.coordination.share.ShareCoordinatorHost;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.network.request.message.ApiDescriptor;
import io.millrace.network.request.message.Placement;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Runs each request where its [Placement] says. Thread-safe.
public final class RequestOffload {
  /// One long request does not block the others. A loop's thread starts when it is first needed.
  private static final int MIN_SLOTS = 2;

  /// Leaves slots for other disks while a few requests wait for one that hangs.
  private static final int BLOCKING_SLOTS = 4;

  private final Supplier<MetadataImage> image;
  private final List<EventLoop> loops;
  private final List<EventLoop> transactionLoops;
  private final List<EventLoop> shareLoops;
  private final List<EventLoop> controllerLoops;
  private final RequestQueue queued;
  private final RequestQueue scans;
  private final RequestQueue blocking;
  private final MarkerPlacement markers;

  public RequestOffload(
      World world,
      Supplier<MetadataImage> image,
      Predicate<TopicPartition> hasSlowDisk,
      List<EventLoop> groupLoops,
      List<EventLoop> transactionLoops) {
    this.image = image;
    markers = new MarkerPlacement(hasSlowDisk);
    this.transactionLoops = transactionLoops;
    shareLoops = ShareCoordinatorHost.loops(world);
    controllerLoops = List.of(world.serviceLoop("isr-changes"));
    loops =
        IntStream.range(0, Math.max(MIN_SLOTS, world.loops().size() / 2))
            .mapToObj(i -> world.serviceLoop("requests-" + i))
            .toList();
    var coordinators = Stream.concat(groupLoops.stream(), transactionLoops.stream()).toList();
    Executor workers = world.dedicatedWorkers("request-io", BLOCKING_SLOTS);
    queued =
        new RequestQueue(world.clock(), loops.stream().map(it -> slot(it, List.of())).toList());
    scans =
        new RequestQueue(
            world.clock(),
            loops.stream().limit(MIN_SLOTS).map(it -> slot(it, coordinators)).toList());
    blocking =
        new RequestQueue(
            world.clock(), Collections.nCopies(BLOCKING_SLOTS, slot(workers, List.of())));
  }

  /// The slot stays occupied until each downstream loop has run the steps that the request has
  /// posted. So a backlog forms in the fair queue, and not ahead of heartbeats and commits.
  private static RequestQueue.Slot slot(Executor executor, List<EventLoop> downstream) {
    return (work, release) ->
        executor.execute(() -> {
          try {
            work.run();
          } finally {
            afterEach(downstream.iterator(), release);
          }
        });
  }

  private static void afterEach(Iterator<EventLoop> remaining, Runnable then) {
    if (remaining.hasNext()) {
      remaining.next().execute(() -> afterEach(remaining, then));
    } else {
      then.run();
    }
  }

  public ApiHandler<ApiMessage> around(ApiHandler<ApiMessage> handler) {
    return new Offloading(handler);
  }

  /// On the connection's loop.
  private void submit(Placement placement, Request request, Runnable work) {
    switch (placement) {
      case IMMEDIATE, INLINE, CONNECTION -> work.run();
      case QUEUED -> enqueue(queued, request, work);
      case COORDINATOR_SCAN -> enqueue(scans, request, work);
      case BLOCKING -> enqueue(blocking, request, work);
      case PIPELINED -> pipelineOf(request).execute(work);
    }
  }

  private Executor pipelineOf(Request request) {
    List<EventLoop> candidates =
        switch (request.api()) {
          case ADD_PARTITIONS_TO_TXN, WRITE_TXN_MARKERS -> transactionLoops;
          case ALTER_PARTITION, ASSIGN_REPLICAS_TO_DIRS -> controllerLoops;
          default -> shareLoops;
        };
    EventLoop loop =
        candidates.get(Math.floorMod(request.connection().id().hashCode(), candidates.size()));
    return request.api() == ApiKeys.WRITE_TXN_MARKERS ? markers.queueOn(loop) : loop;
  }

  private void enqueue(RequestQueue queue, Request request, Runnable work) {
    RequestQueue.Ticket ticket = queue.add(request.application(), work);
    boolean isWrite = !ApiDescriptor.of(request.api()).readOnly();
    request.connection().whenClosed(this, () -> queue.abandon(ticket, isWrite));
  }

  /// Binds the request to the calling request loop, or to the first one from another thread.
  private Request moved(Request request) {
    return OffloadedConnection.move(
        request, loops.stream().filter(EventLoop::inLoop).findFirst().orElse(loops.getFirst()));
  }

  private final class Offloading implements ApiHandler<ApiMessage> {
    private final ApiHandler<ApiMessage> handler;

    Offloading(ApiHandler<ApiMessage> handler) {
      this.handler = handler;
    }

    @Override
    public AbstractRequest decode(ApiKeys api, short version, ByteBuffer body) {
      return handler.decode(api, version, body);
    }

    @Override
    public @Nullable Executor largeRequests(Request request) {
      return switch (ApiDescriptor.of(request.api()).placement()) {
        case IMMEDIATE -> null;
        case PIPELINED -> pipelineOf(request);
        case INLINE, CONNECTION, QUEUED, COORDINATOR_SCAN, BLOCKING ->
            work -> enqueue(queued, request, work);
      };
    }

    @Override
    public void handle(Request request, ApiMessage body, Responder out) {
      Placement placement =
          body instanceof WriteTxnMarkersRequestData write
              ? markers.of(write)
              : RequestPlacement.of(body, image.get().topics());
      EventLoop origin = request.connection().loop();
      if (origin.inLoop()) {
        dispatch(placement, request, body, out);
        return;
      }
      // A large request has been decoded on a service loop.
      switch (placement) {
        case IMMEDIATE, INLINE, QUEUED, PIPELINED -> call(moved(request), body, out);
        case CONNECTION, COORDINATOR_SCAN, BLOCKING ->
            origin.execute(() -> dispatch(placement, request, body, out));
      }
    }

    private void dispatch(Placement placement, Request request, ApiMessage body, Responder out) {
      if (placement == Placement.IMMEDIATE
          || placement == Placement.INLINE
          || placement == Placement.CONNECTION) {
        call(request, body, out);
      } else {
        submit(
            placement,
            request,
            out.queued(request.connection().counted(() -> call(moved(request), body, out))));
      }
    }

    private void call(Request request, ApiMessage body, Responder out) {
      try {
        handler.handle(request, body, out);
      } catch (RuntimeException | Error e) {
        out.fail(e);
      }
    }
  }
}
