package io.millrace.server.metrics;

import io.millrace.network.request.connection.RequestPath;
import io.millrace.runtime.World;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All figures of a node, gathered when somebody asks: each loop copies its counters in a step of
/// its own, then the sources write on a worker. Any thread.
public final class Figures {

  private static final Logger LOG = LoggerFactory.getLogger(Figures.class);

  private final World world;
  private final RequestPath path;
  private final List<MetricSource> sources;
  private final RequestTimes times;
  private final ConnectionFigures connections;

  public Figures(World world, RequestPath path, List<MetricSource> sources) {
    this.world = world;
    this.path = path;
    this.sources = List.copyOf(sources);
    this.times = new RequestTimes(world.clock());
    this.connections = new ConnectionFigures(path, world.clock());
  }

  /// @param then gets the figures, on a worker
  public void gather(Consumer<Exposition> then) {
    gather(Names.STRIMZI, then);
  }

  /// @param names whose names Kafka's figures get
  /// @param then gets the figures, on a worker
  public void gather(Names names, Consumer<Exposition> then) {
    Refresh.all(
        sources,
        world.loops().getFirst(),
        () ->
            LoopFigures.gather(
                path.contexts(),
                loops -> world.workers().execute(() -> then.accept(written(names, loops)))));
  }

  private Exposition written(Names names, LoopFigures loops) {
    Exposition out = new Exposition(names);
    write(out, new RequestFigures(loops.traffic(), path.counters()));
    write(out, text -> times.write(text, loops.traffic()));
    write(out, text -> connections.write(text, loops));
    write(
        out, text -> MemoryFigures.write(text, path.memoryUse(loops.heldBytes()), path.counters()));
    sources.forEach(source -> write(out, source));
    return out;
  }

  private static void write(Exposition out, MetricSource source) {
    try {
      source.write(out);
    } catch (RuntimeException e) {
      // The others' figures are worth having without it.
      LOG.error("{} has no figures", source.getClass().getSimpleName(), e);
    }
  }
}
