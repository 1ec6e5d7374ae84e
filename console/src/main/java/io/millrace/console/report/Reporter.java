package io.millrace.console.report;

import io.millrace.console.report.TrafficReport.Counts;
import io.millrace.console.report.TrafficReport.Sample;
import io.millrace.network.limits.AnswerMeter;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.traffic.TrafficTotals;
import io.millrace.runtime.real.kernel.TimeSlice;
import io.millrace.server.Addition;
import io.millrace.server.NodeView;
import io.millrace.server.config.AuditSettings;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.jspecify.annotations.Nullable;

/// A broker's answers to consoles. Unasked, it only notes the broker's traffic once a minute.
public final class Reporter implements Addition {

  private static final int MINUTES_KEPT = 61;
  private static final int MOST_WAITING = 32;
  private static final int PATIENCE_MS = 2_000;

  private final long startedMs = System.currentTimeMillis();
  private final long startedNanos = System.nanoTime();
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("reports").daemon().factory());
  private final TimeSlice slice = TimeSlice.yielding();
  private final Semaphore waiting = new Semaphore(MOST_WAITING);
  private volatile @Nullable NodeView begun;

  /// The oldest first. Belongs to the thread.
  private final Deque<Sample> minutes = new ArrayDeque<>();

  @Override
  public ApiTable around(ApiTable apis) {
    return apis.around(Set.of(ApiKeys.DESCRIBE_CONFIGS), Handler::new);
  }

  @Override
  public void begin(NodeView node) {
    var _ = thread.scheduleWithFixedDelay(() -> noteMinute(node), 0, 1, TimeUnit.MINUTES);
    begun = node;
  }

  @Override
  public void end() {
    thread.shutdownNow();
  }

  private void noteMinute(NodeView node) {
    minutes.addLast(sample(node.traffic().read((_, _) -> {})));
    if (minutes.size() > MINUTES_KEPT) {
      minutes.removeFirst();
    }
  }

  private Sample sample(TrafficTotals all) {
    return new Sample(
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos), Counts.of(all));
  }

  private CharSequence traffic(NodeView node) {
    TopicTable hosted = node.hosted();
    TrafficReport.Writer report = new TrafficReport.Writer();
    TrafficTotals all =
        node.traffic()
            .read((topic, sum) ->
                report.add(TopicReport.of(topic, Counts.of(sum), hosted.topic(topic))));
    List<Sample> samples = new ArrayList<>(minutes);
    samples.add(sample(all));
    return report.finish(startedMs, samples);
  }

  private CharSequence text(NodeView node, Report report, List<String> arguments) {
    return switch (report) {
      case TRAFFIC -> traffic(node);
      case PARTITIONS ->
          arguments.stream()
              .distinct()
              .flatMap(topic -> LedPartition.of(node.hosted().topic(topic)).stream())
              .map(LedPartition::line)
              .collect(Collectors.joining("\n"));
      case READERS ->
          ReaderPlace.of(node, new HashSet<>(arguments)).stream()
              .map(ReaderPlace::line)
              .collect(Collectors.joining("\n"));
      case GROUPS -> CoordinatedGroup.linesOf(node);
      case TIERED -> TieredLines.linesOf(node);
      case CORRUPT -> CorruptBatches.linesOf(node);
      case CHANGES -> {
        String file = AuditSettings.of(node.config().values().originals()).file();
        yield String.join("\n", AuditTail.read(file, position(arguments)).lines());
      }
    };
  }

  /// What another thread of this node answers. Blocks.
  static <T> T await(CompletableFuture<T> answer) {
    return answer.orTimeout(PATIENCE_MS, TimeUnit.MILLISECONDS).join();
  }

  private static long position(List<String> arguments) {
    if (arguments.size() != 1 || !arguments.getFirst().matches("\\d{1,18}")) {
      throw new InvalidRequestException("The only key must be a position in the audit file.");
    }
    return Long.parseLong(arguments.getFirst());
  }

  /// Passes on every request that asks for no report.
  private final class Handler implements ApiHandler<ApiMessage> {

    private final ApiHandler<ApiMessage> settings;

    Handler(ApiHandler<ApiMessage> settings) {
      this.settings = settings;
    }

    @Override
    public AbstractRequest decode(ApiKeys api, short version, ByteBuffer body) {
      return settings.decode(api, version, body);
    }

    @Override
    public @Nullable Executor largeRequests() {
      return settings.largeRequests();
    }

    @Override
    public void handle(Request request, ApiMessage body, Responder out) {
      DescribeConfigsRequestData asked = (DescribeConfigsRequestData) body;
      Report report = Report.askedBy(asked);
      NodeView node = begun;
      if (report == null || node == null) {
        settings.handle(request, body, out);
      } else if (!node.rights().allowsOnCluster(request.caller(), AclOperation.CLUSTER_ACTION)) {
        out.fail(Errors.CLUSTER_AUTHORIZATION_FAILED.exception());
      } else if (!waiting.tryAcquire()) {
        out.fail(Errors.REQUEST_TIMED_OUT.exception("Too many reports are asked for at a time."));
      } else {
        AnswerMeter meter = new AnswerMeter(request.version());
        thread.execute(() -> {
          waiting.release();
          slice.maybeAsk();
          try {
            DescribeConfigsResult result =
                report.result(text(node, report, Report.arguments(asked)));
            meter.add(result);
            out.respond(new DescribeConfigsResponseData().setResults(List.of(result)));
          } catch (RuntimeException e) {
            out.fail(e);
          }
        });
      }
    }
  }
}
