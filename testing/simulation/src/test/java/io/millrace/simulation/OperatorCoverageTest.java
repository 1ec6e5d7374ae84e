package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.RUNS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.Operation;
import io.millrace.network.request.message.ApiDescriptor;
import io.millrace.network.request.message.Interceptor;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import io.millrace.simulation.operator.Command;
import io.millrace.simulation.scenario.Words;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/// A new changing operation needs a [Command].
public class OperatorCoverageTest {
  @Test
  void everyChangingOperationHasAGenerator() {
    var registered =
        (String[]) RUNS.call(OperatorCoverageTest.class, "changingOperations", new Class<?>[0]);

    assertThat(registered).contains("links/failover", "delete-topics");
    // A limit would only refuse a program's other steps. PrefixLimitTest covers it.
    // A retry undoes acknowledgements, which the rules of queues forbid. FailedRecordScenes has it.
    assertThat(
            Stream.concat(
                Command.ALL.stream().map(Command::name), Stream.of("limits/set", "share-retry")))
        .contains(registered);
  }

  /// The changes in a running node's registry, and the Kafka requests that it audits as changes.
  public static String[] changingOperations() {
    Site site = new LinkedClusters(1, 1, Map.of(), "east").start().site("east");
    return Stream.concat(
            site.cluster.nodes().getFirst().assembly().operations().registry().operations().stream()
                .filter(it -> it.kind() == Operation.Kind.CHANGE)
                .map(Operation::name),
            Stream.of(ApiKeys.values())
                .filter(api ->
                    !Collections.disjoint(
                        ApiDescriptor.of(api).interceptors(),
                        Set.of(Interceptor.REVIEW, Interceptor.AUDIT)))
                .map(api -> Words.of(api.name())))
        .toArray(String[]::new);
  }
}
