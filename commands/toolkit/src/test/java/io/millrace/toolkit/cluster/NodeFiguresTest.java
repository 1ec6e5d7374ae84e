package io.millrace.toolkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NodeFiguresTest {

  @Test
  void samplesOfAFamilyAreAddedUp() {
    NodeFigures figures =
        NodeFigures.parse(
            """
            # HELP millrace_handler_faults_total Requests that failed by a fault of the node.
            # TYPE millrace_handler_faults_total counter
            millrace_handler_faults_total 2
            kafka_server_brokertopicmetrics_messagesin_total{topic="a b"} 7
            kafka_server_brokertopicmetrics_messagesin_total{topic="c"} 5
            endless{le="+Inf"} +Inf
            """);

    assertThat(figures.faults()).isEqualTo(2);
    assertThat(figures.count("kafka_server_brokertopicmetrics_messagesin_total")).isEqualTo(12);
    assertThat(figures.uncleanElections()).isZero();
    assertThat(figures.toString())
        .contains("12 records", "2 requests failed with an internal error");
  }
}
