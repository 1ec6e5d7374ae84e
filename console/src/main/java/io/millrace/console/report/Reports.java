package io.millrace.console.report;

import io.millrace.admin.health.StoredRecords;
import io.millrace.admin.report.CorruptRange;
import io.millrace.admin.report.TieredPartition;
import io.millrace.console.access.Brokers;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks brokers for their reports. Results are by the broker's id. A broker that does not answer,
/// or is too old to know reports, is missing. Any thread that may block.
public final class Reports {

  private static final Logger LOG = LoggerFactory.getLogger(Reports.class);

  private final Brokers brokers;

  public Reports(Brokers brokers) {
    this.brokers = brokers;
  }

  public Map<Integer, TrafficReport> traffic() throws InterruptedException {
    return ask(Report.TRAFFIC, _ -> List.of(), TrafficReport::parse);
  }

  public Map<Integer, List<LedPartition>> partitions(List<String> topics)
      throws InterruptedException {
    return ask(
        Report.PARTITIONS, _ -> topics, text -> text.lines().map(LedPartition::parse).toList());
  }

  public Map<Integer, List<ReaderPlace>> readers(List<String> topics) throws InterruptedException {
    return ask(Report.READERS, _ -> topics, text -> text.lines().map(ReaderPlace::parse).toList());
  }

  public Map<Integer, List<CoordinatedGroup>> groups() throws InterruptedException {
    return ask(
        Report.GROUPS, _ -> List.of(), text -> text.lines().map(CoordinatedGroup::parse).toList());
  }

  public StoredRecords stored() throws InterruptedException {
    return new StoredRecords(tiered(), unrepaired());
  }

  private Map<Integer, List<TieredPartition>> tiered() throws InterruptedException {
    return ask(
        Report.TIERED, _ -> List.of(), text -> text.lines().map(TieredLines::parse).toList());
  }

  private Map<Integer, List<CorruptRange>> unrepaired() throws InterruptedException {
    return ask(
        Report.CORRUPT, _ -> List.of(), text -> text.lines().map(CorruptBatches::parse).toList());
  }

  /// @param positions up to which each broker's file is known
  public Map<Integer, AuditTail> changes(Map<Integer, Long> positions) throws InterruptedException {
    return ask(
        Report.CHANGES,
        broker -> List.of(String.valueOf(positions.getOrDefault(broker, 0L))),
        text -> AuditTail.parse(text.lines().toList()));
  }

  private <T> Map<Integer, T> ask(
      Report report, IntFunction<List<String>> arguments, Function<String, T> parser)
      throws InterruptedException {
    Map<Integer, T> found = new TreeMap<>();
    try {
      Map<Integer, DescribeConfigsResponse> answers =
          brokers.ask(
              broker -> new DescribeConfigsRequest.Builder(report.request(arguments.apply(broker))),
              DescribeConfigsResponse.class);
      answers.forEach((broker, answer) -> {
        for (var result : answer.data().results()) {
          if (result.errorCode() == Errors.NONE.code()) {
            found.put(broker, parser.apply(Report.text(result)));
          } else {
            LOG.debug("broker {} gives no report {}: {}", broker, report, result.errorMessage());
          }
        }
      });
    } catch (IOException e) {
      LOG.warn("The brokers give no reports: {}", e.getMessage());
    }
    return found;
  }
}
