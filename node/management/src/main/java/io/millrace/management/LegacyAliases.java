package io.millrace.management;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.KafkaTransport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.report.AuditTail;
import io.millrace.admin.report.BrokerReports;
import io.millrace.management.hot.TopicTraffic;
import io.millrace.management.hot.TrafficQuestion;
import io.millrace.runtime.Invariant;
import io.millrace.spi.management.OperationDispatcher;
import io.millrace.spi.management.ReadAdapter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.jspecify.annotations.Nullable;

/// Maps the unversioned resource names of earlier releases to operations: `/report/KIND` and the
/// names of [TrafficQuestion]. Their encodings are frozen.
public record LegacyAliases(OperationDispatcher dispatcher, int nodeId) {

  private static final NoParameters NONE = new NoParameters();

  /// @return null if the resource is not an alias
  public ReadAdapter.@Nullable Read resolve(DescribeConfigsResource resource) {
    List<String> keys = Objects.requireNonNullElse(resource.configurationKeys(), List.of());
    // Here an empty list selects no topic, and no topic has the empty name.
    var topics = new BrokerReports.Topics(keys.isEmpty() ? List.of("") : keys);
    return switch (resource.resourceName()) {
      case "/report/traffic" -> report(BrokerReports.TRAFFIC, NONE, LegacyReportText::traffic);
      case "/report/partitions" ->
          report(BrokerReports.PARTITIONS, topics, LegacyReportText::partitions);
      case "/report/readers" ->
          report(BrokerReports.FETCH_POSITIONS, topics, LegacyReportText::readers);
      case "/report/groups" -> report(BrokerReports.GROUPS, NONE, LegacyReportText::groups);
      case "/report/tiered" -> report(BrokerReports.TIERED, NONE, LegacyReportText::tiered);
      case "/report/corrupt" -> report(BrokerReports.CORRUPT, NONE, LegacyReportText::corrupt);
      case "/report/changes" ->
          caller ->
              report(
                      BrokerReports.AUDIT_CHANGES,
                      new AuditTail.Request(List.of(nodeId + ":" + String.join(",", keys))),
                      LegacyReportText::changes)
                  .start(caller);
      default -> resolve(TrafficQuestion.of(resource.resourceName()));
    };
  }

  private ReadAdapter.@Nullable Read resolve(@Nullable TrafficQuestion question) {
    if (question == null) {
      return null;
    }
    return switch (question) {
      case TrafficQuestion.OfTopic(String topic) ->
          traffic(
              HotKeyOperations.TOPIC,
              new HotKeyOperations.TopicRequest(topic),
              HotKeyOperations.Traffic::topics);
      case TrafficQuestion.AllHot() ->
          traffic(HotKeyOperations.HOT, NONE, HotKeyOperations.Traffic::topics);
      case TrafficQuestion.OfTopicHere(String topic, long even) ->
          traffic(
              HotKeyOperations.TOPIC_LOCAL,
              new HotKeyOperations.LocalRequest(topic, even),
              List::of);
      case TrafficQuestion.HotHere() ->
          traffic(
              HotKeyOperations.HOT_LOCAL,
              NONE,
              names ->
                  own(names).stream().map(name -> new TopicTraffic(name, 0, List.of())).toList());
    };
  }

  private <Q, T> ReadAdapter.Read report(
      Operation<Q, ClusterReport<T>> operation, Q request, Function<T, String> text) {
    return caller ->
        dispatcher
            .read(caller, operation.local(), request)
            .thenApply(report -> KafkaTransport.entries(text.apply(own(report))));
  }

  private <T> T own(ClusterReport<T> report) {
    return Invariant.present(report.brokers().get(nodeId), "this broker's report");
  }

  private <Q, R> ReadAdapter.Read traffic(
      Operation<Q, R> operation, Q request, Function<R, List<TopicTraffic>> topics) {
    return caller ->
        dispatcher
            .read(caller, operation, request)
            .thenApply(topics)
            .thenApply(LegacyAliases::entries);
  }

  private static List<DescribeConfigsResourceResult> entries(List<TopicTraffic> topics) {
    Map<String, String> values = new LinkedHashMap<>();
    topics.forEach(topic -> topic.addTo(values));
    return values.entrySet().stream()
        .map(it ->
            KafkaTransport.entry(it.getKey(), it.getValue()).setConfigType(ConfigType.LONG.id()))
        .toList();
  }
}
