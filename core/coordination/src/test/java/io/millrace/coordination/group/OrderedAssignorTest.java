package io.millrace.coordination.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.group.api.assignor.SubscribedTopicDescriber;
import org.apache.kafka.coordinator.group.api.assignor.SubscriptionType;
import org.apache.kafka.coordinator.group.assignor.SimpleAssignor;
import org.apache.kafka.coordinator.group.modern.Assignment;
import org.apache.kafka.coordinator.group.modern.GroupSpecImpl;
import org.apache.kafka.coordinator.group.modern.MemberSubscriptionAndAssignmentImpl;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OrderedAssignorTest {
  private static final Uuid TOPIC = new Uuid(1, 1);

  private record Topics(int partitions) implements SubscribedTopicDescriber {
    @Override
    public int numPartitions(Uuid topic) {
      return partitions;
    }

    @Override
    public Set<String> racksForPartition(Uuid topic, int partition) {
      return Set.of();
    }
  }

  @ParameterizedTest
  @CsvSource({"50, 50, 50", "200, 1000, 250", "3, 6001, 2001", "1, 9000, 9000"})
  void everyPartitionHasAsManyMembersAsTheLimitsAllow(int members, int partitions, int each) {
    Map<String, MemberSubscriptionAndAssignmentImpl> subscriptions = new HashMap<>();
    for (int i = 0; i < members; i++) {
      subscriptions.put(
          "member-" + i,
          new MemberSubscriptionAndAssignmentImpl(
              Optional.empty(), Optional.empty(), Set.of(TOPIC), Assignment.EMPTY));
    }
    var group = new GroupSpecImpl(subscriptions, SubscriptionType.HOMOGENEOUS, Map.of());
    var assignor = new OrderedAssignor(new SimpleAssignor(), _ -> true);

    List<Set<Integer>> assigned =
        assignor
            .onHeartbeat(
                "g",
                null,
                () ->
                    new CoordinatorResult<>(
                        List.of(), assignor.assign(group, new Topics(partitions))))
            .response()
            .members()
            .values()
            .stream()
            .map(it -> it.partitions().get(TOPIC))
            .toList();

    assertThat(assigned).hasSize(members).allMatch(it -> it.size() == each);
    IntSummaryStatistics workers =
        assigned.stream()
            .flatMap(Set::stream)
            .collect(Collectors.groupingBy(it -> it))
            .values()
            .stream()
            .mapToInt(List::size)
            .summaryStatistics();
    assertThat(workers.getCount()).isEqualTo(partitions);
    assertThat(workers.getMax() - workers.getMin()).isLessThanOrEqualTo(1);
  }
}
