package io.millrace.spi.management;

import io.millrace.admin.api.KafkaTransport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.RequestParser;
import io.millrace.network.limits.AnswerMeter;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.ErrorResponses;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.runtime.EventLoop;
import io.millrace.security.Caller;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.jspecify.annotations.Nullable;

/// Serves reads and plans through DescribeConfigs, as [KafkaTransport] specifies. Other resources
/// go to the regular handler.
///
/// @param aliases by resource name, outside [Operation#PREFIX]
public record ReadAdapter(
    ApiHandler<ApiMessage> configs, OperationDispatcher dispatcher, Map<String, Read> aliases)
    implements ApiHandler<ApiMessage> {

  /// A call whose response is encoded as configuration entries.
  @FunctionalInterface
  public interface Read {
    CompletionStage<List<DescribeConfigsResourceResult>> start(Caller caller);
  }

  @Override
  public AbstractRequest decode(ApiKeys api, short version, ByteBuffer body) {
    return configs.decode(api, version, body);
  }

  @Override
  public void handle(Request request, ApiMessage body, Responder out) {
    var all = (DescribeConfigsRequestData) body;
    SequencedMap<String, Read> reads = new LinkedHashMap<>();
    List<DescribeConfigsResource> regular = new ArrayList<>();
    for (DescribeConfigsResource resource : all.resources()) {
      Read read = resolve(resource);
      if (read == null) {
        regular.add(resource);
      } else {
        reads.put(resource.resourceName(), read);
      }
    }
    if (reads.isEmpty()) {
      configs.handle(request, body, out);
    } else {
      configs.handle(
          request,
          all.duplicate().setResources(regular),
          new Batch(request, reads, dispatcher.loop(), out));
    }
  }

  private @Nullable Read resolve(DescribeConfigsResource resource) {
    String name = resource.resourceName();
    if (resource.resourceType() != ConfigResource.Type.TOPIC.id() || name == null) {
      return null;
    }
    if (!name.startsWith(Operation.PREFIX)) {
      return aliases.get(name);
    }
    return caller -> {
      String[] target = name.split("\\?", 2);
      List<String> parts =
          target.length == 2
              ? List.of(target[1])
              : Objects.requireNonNullElse(resource.configurationKeys(), List.of());
      RequestParser.requireLength(
          parts.stream().mapToLong(String::length).sum(), RequestParser.MAX_CHARACTERS);
      String parameters = String.join("", parts);
      return dispatcher
          .readJson(caller, dispatcher.registry().operation(target[0]), parameters)
          .thenApply(KafkaTransport::entries);
    };
  }

  /// Takes the results for the regular resources, then runs the reads one at a time. That bounds
  /// the work and the memory that one request can occupy.
  private static final class Batch implements Responder {

    private final Caller caller;
    private final SequencedMap<String, Read> remaining;
    private final EventLoop loop;
    private final Responder out;
    private final AnswerMeter meter;
    private final List<DescribeConfigsResult> results = new ArrayList<>();

    Batch(Request request, SequencedMap<String, Read> reads, EventLoop loop, Responder out) {
      this.caller = request.caller();
      this.remaining = reads;
      this.loop = loop;
      this.out = out;
      this.meter = new AnswerMeter(request.version());
    }

    @Override
    public void respond(ApiMessage regular) {
      results.addAll(((DescribeConfigsResponseData) regular).results());
      loop.execute(this::next);
    }

    @Override
    public void fail(Throwable cause) {
      out.fail(cause);
    }

    private void next() {
      Map.Entry<String, Read> read = remaining.pollFirstEntry();
      if (read == null) {
        out.respond(new DescribeConfigsResponseData().setResults(results));
        return;
      }
      var result =
          new DescribeConfigsResult()
              .setResourceType(ConfigResource.Type.TOPIC.id())
              .setResourceName(read.getKey());
      results.add(result);
      var _ =
          CompletableFuture.completedFuture(caller)
              .thenCompose(read.getValue()::start)
              .thenApply(result::setConfigs)
              .exceptionally(failure -> withError(result, failure))
              .thenAccept(meter::add)
              .whenCompleteAsync(
                  (_, failure) -> {
                    if (failure == null) {
                      next();
                    } else {
                      fail(ErrorResponses.unwrap(failure));
                    }
                  },
                  loop);
    }

    /// Anything but an [ApiException] is a bug: it fails the whole request and is counted.
    private static DescribeConfigsResult withError(
        DescribeConfigsResult result, Throwable failure) {
      if (ErrorResponses.unwrap(failure) instanceof ApiException error) {
        return result
            .setErrorCode(Errors.forException(error).code())
            .setErrorMessage(error.getMessage());
      }
      throw new CompletionException(ErrorResponses.unwrap(failure));
    }
  }
}
