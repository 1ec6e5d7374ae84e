package io.millrace.admin.health;

import java.util.Collection;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.resource.ResourceType;

/// Something that is wrong with a cluster, and what to do about it.
///
/// @param remedy empty if the problem resolves itself
/// @param groups named in the text; only users who may describe them see the problem
/// @param transactionalIds likewise
public record Problem(
    ProblemKind kind,
    String text,
    String remedy,
    List<TopicPartition> partitions,
    List<Integer> brokers,
    List<String> groups,
    List<String> transactionalIds) {
  private static final int NAMED = 5;

  public static Problem of(ProblemKind kind, String text, String remedy) {
    return new Problem(kind, text, remedy, List.of(), List.of(), List.of(), List.of());
  }

  public Problem on(Collection<TopicPartition> affected) {
    return new Problem(
        kind, text, remedy, List.copyOf(affected), brokers, groups, transactionalIds);
  }

  public Problem at(Collection<Integer> affected) {
    return new Problem(
        kind, text, remedy, partitions, List.copyOf(affected), groups, transactionalIds);
  }

  public Problem inGroup(String group) {
    return new Problem(kind, text, remedy, partitions, brokers, List.of(group), transactionalIds);
  }

  public Problem ofTransaction(String id) {
    return new Problem(kind, text, remedy, partitions, brokers, groups, List.of(id));
  }

  /// Whether a user may describe the groups and transactional ids that it names.
  public boolean isVisible(BiPredicate<ResourceType, String> mayDescribe) {
    return groups.stream().allMatch(id -> mayDescribe.test(ResourceType.GROUP, id))
        && transactionalIds.stream()
            .allMatch(id -> mayDescribe.test(ResourceType.TRANSACTIONAL_ID, id));
  }

  public Problem redacted(UnaryOperator<String> redact) {
    return new Problem(
        kind, redact.apply(text), remedy, partitions, brokers, groups, transactionalIds);
  }

  void addTo(List<String> lines) {
    String named = partitions.isEmpty() ? "" : ": " + named(partitions);
    lines.add((kind.isError() ? "error    " : "warning  ") + text + named);
    if (!remedy.isEmpty()) {
      lines.add("         " + remedy);
    }
  }

  private static String named(List<TopicPartition> partitions) {
    String first =
        String.join(", ", partitions.stream().limit(NAMED).map(Object::toString).toList());
    return partitions.size() <= NAMED
        ? first
        : first + " and " + (partitions.size() - NAMED) + " more";
  }
}
