package io.millrace.acceptance.parity;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Smoke;
import io.millrace.acceptance.parity.ProducerSpec.Delivery;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.Test;

@Smoke
class ScenarioGeneratorTest {
  private static final List<Scenario> SCENARIOS =
      LongStream.rangeClosed(1, 150).mapToObj(ScenarioGenerator::generate).toList();

  @Test
  void aSeedAlwaysHasTheSameScenario() {
    assertThat(SCENARIOS).allMatch(it -> it.equals(ScenarioGenerator.generate(it.seed())));
  }

  /// After a change of the generator, choose a short scenario for CI again, and run it repeatedly.
  @Test
  void theSeedOfCiKeepsItsScenario() {
    assertThat(ScenarioGenerator.generate(ParityTest.SEED).describe().hashCode())
        .isEqualTo(0x88efe8d8);
  }

  @Test
  void theFirstSeedsHaveEveryVariation() {
    assertThat(all(it -> it.events().stream().map(event -> event.fault().getClass()).toList()))
        .contains((Object[]) Fault.class.getPermittedSubclasses());
    assertThat(
            all(it ->
                it.events().stream()
                    .flatMap(event -> event.calls().stream())
                    .map(Object::getClass)
                    .toList()))
        .contains((Object[]) AdminCall.class.getPermittedSubclasses());
    assertThat(all(it -> List.of(it.topology().size()))).containsOnly(1, 2, 3, 4);
    assertThat(all(it -> List.of(it.security()))).contains((Object[]) Scenario.Security.values());
    assertThat(
            all(it ->
                it.producers().stream()
                    .map(each -> List.of(each.library(), each.delivery()))
                    .toList()))
        .hasSize(Scenario.Library.values().length * Delivery.values().length);
    assertThat(
            all(it ->
                it.groups().stream()
                    .map(each -> List.of(each.commits(), each.restarts(), each.fromEnd()))
                    .toList()))
        .hasSize(GroupSpec.Commits.values().length * GroupSpec.Restarts.values().length * 2);
  }

  @Test
  void everyAdminCallIsValidAfterTheEarlierOnes() {
    for (Scenario scenario : SCENARIOS) {
      Map<String, Integer> partitions = new HashMap<>();
      scenario
          .topics()
          .forEach(it -> create(scenario, partitions, it.name(), it.replicas().size()));
      for (var call : scenario.events().stream().flatMap(it -> it.calls().stream()).toList()) {
        switch (call) {
          case AdminCall.Create it -> create(scenario, partitions, it.topic(), 2);
          case AdminCall.Grow it ->
              assertThat(partitions.put(it.topic(), it.partitions())).isLessThan(it.partitions());
          case AdminCall.Configure it -> assertThat(partitions).containsKey(it.topic());
          case AdminCall.Move it -> {
            assertThat(partitions.get(it.topic())).isGreaterThan(it.partition());
            assertThat(it.replicas())
                .doesNotHaveDuplicates()
                .isSubsetOf(scenario.topology().brokers());
          }
          case AdminCall.Delete it -> assertThat(partitions.remove(it.topic())).isNotNull();
        }
      }
    }
  }

  private static void create(
      Scenario scenario, Map<String, Integer> topics, String name, int partitions) {
    Topic.validate(name);
    assertThat(name).matches(scenario.pattern());
    assertThat(topics.keySet()).noneMatch(other -> Topic.hasCollision(name, other));
    topics.put(name, partitions);
  }

  private static List<Object> all(Function<Scenario, List<?>> values) {
    return SCENARIOS.stream().<Object>flatMap(it -> values.apply(it).stream()).distinct().toList();
  }
}
