package io.millrace.config;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.coordinator.share.ShareCoordinatorConfig;
import org.apache.kafka.server.config.AbstractKafkaConfig;

/// The settings of the group coordinators, checked by Kafka's own classes: they check what belongs
/// together as they are built, and load the assignors, up to the first fault. Their exceptions name
/// the property only in their text, or not at all.
final class GroupChecks {

  private static final List<Consumer<KafkaValues>> CLASSES =
      List.of(GroupCoordinatorConfig::new, ShareGroupConfig::new, ShareCoordinatorConfig::new);

  private GroupChecks() {}

  static void run(KafkaValues values, Problems problems) {
    for (Consumer<KafkaValues> make : CLASSES) {
      try {
        make.accept(values);
      } catch (RuntimeException e) {
        String message = String.valueOf(e.getMessage());
        String key = keyIn(message, values);
        problems.add(
            key,
            values.originals().get(key),
            message,
            "Change it, or the setting that it conflicts with");
      }
    }
  }

  /// The property at fault: the first that `message` names and the user set, else the one whose
  /// value it names (a class that cannot be used), else the first that it names.
  private static String keyIn(String message, KafkaValues values) {
    Predicate<String> isSet = values.originals()::containsKey;
    List<String> named =
        Arrays.stream(message.split("[^a-z.]+"))
            .filter(AbstractKafkaConfig.CONFIG_DEF.names()::contains)
            .toList();
    return named.stream()
        .filter(isSet)
        .findFirst()
        .or(() -> keyOfClassIn(message, values))
        .or(() -> named.stream().findFirst())
        .orElse(GroupCoordinatorConfig.CONSUMER_GROUP_ASSIGNORS_CONFIG);
  }

  private static Optional<String> keyOfClassIn(String message, KafkaValues values) {
    Set<String> words = Set.of(message.split("\\s+"));
    return List.of(
            GroupCoordinatorConfig.CONSUMER_GROUP_ASSIGNORS_CONFIG,
            GroupCoordinatorConfig.SHARE_GROUP_ASSIGNORS_CONFIG)
        .stream()
        .filter(key -> values.getList(key).stream().anyMatch(words::contains))
        .findFirst();
  }
}
