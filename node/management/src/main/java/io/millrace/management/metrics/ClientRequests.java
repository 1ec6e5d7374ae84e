package io.millrace.management.metrics;

import io.millrace.admin.report.TrafficReport.Requests;
import io.millrace.network.request.connection.RequestPath;
import io.millrace.network.request.traffic.ApiTraffic;
import io.millrace.network.request.traffic.LoopTraffic;
import io.millrace.network.request.traffic.TimeCounts;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The latency and errors of producers and consumers since the start, for the traffic report.
public final class ClientRequests {
  private ClientRequests() {}

  /// @param then runs on the loop that responds last
  public static void gather(RequestPath path, Consumer<Requests> then) {
    LoopFigures.gather(path.connections(), loops -> then.accept(of(loops.traffic())));
  }

  /// The times of all Produce requests so far, in µs and weighted by their records.
  public static CompletableFuture<TimeCounts> produceTimes(RequestPath path) {
    var times = new CompletableFuture<TimeCounts>();
    LoopFigures.gather(path.connections(), loops -> times.complete(loops.traffic().produceTimes()));
    return times;
  }

  private static Requests of(LoopTraffic traffic) {
    ApiTraffic produce = traffic.of(ApiKeys.PRODUCE);
    TimeCounts times = traffic.produceTimes();
    return new Requests(
        IntStream.range(0, TimeCounts.DOUBLINGS).mapToObj(times::of).toList(),
        errors(produce) + errors(traffic.of(ApiKeys.FETCH)));
  }

  private static long errors(@Nullable ApiTraffic api) {
    return api == null
        ? 0
        : Stream.of(Errors.values()).filter(it -> it != Errors.NONE).mapToLong(api::errors).sum();
  }
}
