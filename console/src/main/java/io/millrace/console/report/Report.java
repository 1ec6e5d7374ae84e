package io.millrace.console.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.jspecify.annotations.Nullable;

/// The kinds of reports, and how their lines travel in DescribeConfigs.
enum Report {
  /// A [TrafficReport].
  TRAFFIC,
  /// [LedPartition]s of the topics that the arguments name.
  PARTITIONS,
  /// [ReaderPlace]s of the topics that the arguments name.
  READERS,
  /// [CoordinatedGroup]s.
  GROUPS,
  /// [TieredPartition]s.
  TIERED,
  /// [CorruptBatches].
  CORRUPT,
  /// An [AuditTail] from the position that the argument names.
  CHANGES;

  /// A string of the protocol holds 32,767 bytes, and a character takes up to three.
  private static final int PIECE_CHARACTERS = 10_000;

  private final String resource = "/report/" + name().toLowerCase(Locale.ROOT);

  /// Null for a request that asks for anything else.
  static @Nullable Report askedBy(DescribeConfigsRequestData request) {
    if (request.resources().size() == 1) {
      DescribeConfigsResource asked = request.resources().getFirst();
      for (Report report : values()) {
        if (asked.resourceType() == ConfigResource.Type.TOPIC.id()
            && report.resource.equals(asked.resourceName())) {
          return report;
        }
      }
    }
    return null;
  }

  static List<String> arguments(DescribeConfigsRequestData request) {
    return Objects.requireNonNullElse(
        request.resources().getFirst().configurationKeys(), List.of());
  }

  DescribeConfigsRequestData request(List<String> arguments) {
    return new DescribeConfigsRequestData()
        .setResources(
            List.of(
                new DescribeConfigsResource()
                    .setResourceType(ConfigResource.Type.TOPIC.id())
                    .setResourceName(resource)
                    .setConfigurationKeys(arguments)));
  }

  /// The lines as a few large values, which a connection's loop only has to copy.
  DescribeConfigsResult result(CharSequence text) {
    List<DescribeConfigsResourceResult> pieces = new ArrayList<>();
    int from = 0;
    while (from < text.length()) {
      int to = Math.min(text.length(), from + PIECE_CHARACTERS);
      if (to < text.length() && Character.isLowSurrogate(text.charAt(to))) {
        to--;
      }
      pieces.add(
          new DescribeConfigsResourceResult()
              .setName(String.valueOf(pieces.size()))
              .setValue(text.subSequence(from, to).toString())
              .setReadOnly(true)
              .setConfigSource(ConfigSource.UNKNOWN.id()));
      from = to;
    }
    return new DescribeConfigsResult()
        .setResourceType(ConfigResource.Type.TOPIC.id())
        .setResourceName(resource)
        .setConfigs(pieces);
  }

  static String text(DescribeConfigsResult result) {
    return result.configs().stream()
        .map(DescribeConfigsResourceResult::value)
        .collect(Collectors.joining());
  }
}
