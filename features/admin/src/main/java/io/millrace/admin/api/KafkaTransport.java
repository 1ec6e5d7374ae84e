package io.millrace.admin.api;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse;

/// Carries operations in Kafka's configuration APIs, because the set of API keys is closed. The
/// resource has the type TOPIC and the operation's path as its name.
///
/// | call | API | request | response |
/// |---|---|---|---|
/// | read, plan | DescribeConfigs | after `?` in the name, or split over the configuration keys | split over the entries `0`, `1`, ... |
/// | change | IncrementalAlterConfigs | the entries [#CHANGE_ID] and [#CHANGE_REQUEST] | the error code |
public final class KafkaTransport {

  public static final String CHANGE_ID = "id";
  public static final String CHANGE_REQUEST = "request";

  /// A protocol string holds 32,767 bytes, and a character takes up to three.
  private static final int CHUNK_CHARACTERS = 10_000;

  private KafkaTransport() {}

  public static <Q> DescribeConfigsRequestData read(Operation<Q, ?> operation, Q request) {
    return new DescribeConfigsRequestData()
        .setResources(
            List.of(
                new DescribeConfigsResource()
                    .setResourceType(ConfigResource.Type.TOPIC.id())
                    .setResourceName(operation.path())
                    .setConfigurationKeys(chunks(ApiJson.write(request)))));
  }

  public static IncrementalAlterConfigsRequestData change(
      Operation<?, ?> operation, String id, String request) {
    var resource =
        new AlterConfigsResource()
            .setResourceType(ConfigResource.Type.TOPIC.id())
            .setResourceName(operation.path());
    resource.configs().add(new AlterableConfig().setName(CHANGE_ID).setValue(id));
    resource.configs().add(new AlterableConfig().setName(CHANGE_REQUEST).setValue(request));
    var change = new IncrementalAlterConfigsRequestData();
    change.resources().add(resource);
    return change;
  }

  /// @throws ApiException the broker's error
  public static <R> R response(Operation<?, R> operation, DescribeConfigsResponseData response) {
    DescribeConfigsResult result = response.results().getFirst();
    Errors error = Errors.forCode(result.errorCode());
    if (error != Errors.NONE) {
      throw error.exception(result.errorMessage());
    }
    return ApiJson.readResponse(operation, text(result.configs()));
  }

  /// Splits a response into entries.
  public static List<DescribeConfigsResourceResult> entries(String text) {
    List<DescribeConfigsResourceResult> entries = new ArrayList<>();
    chunks(text).forEach(chunk -> entries.add(entry(String.valueOf(entries.size()), chunk)));
    return entries;
  }

  public static DescribeConfigsResourceResult entry(String name, String value) {
    return new DescribeConfigsResourceResult()
        .setName(name)
        .setValue(value)
        .setReadOnly(true)
        .setConfigSource(DescribeConfigsResponse.ConfigSource.UNKNOWN.id());
  }

  /// The inverse of [#entries].
  public static String text(List<DescribeConfigsResourceResult> entries) {
    return entries.stream().map(DescribeConfigsResourceResult::value).collect(Collectors.joining());
  }

  private static List<String> chunks(String text) {
    List<String> chunks = new ArrayList<>();
    int from = 0;
    while (from < text.length()) {
      int to = Math.min(text.length(), from + CHUNK_CHARACTERS);
      if (to < text.length() && Character.isLowSurrogate(text.charAt(to))) {
        to--;
      }
      chunks.add(text.substring(from, to));
      from = to;
    }
    return chunks;
  }
}
