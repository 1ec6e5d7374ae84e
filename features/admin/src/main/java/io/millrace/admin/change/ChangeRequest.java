package io.millrace.admin.change;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.RequestParser;
import io.millrace.admin.change.Change.AddPartitions;
import io.millrace.admin.change.Change.Configure;
import io.millrace.admin.change.Change.DeleteGroup;
import io.millrace.admin.change.Change.DeleteOffsets;
import io.millrace.admin.change.Change.DeleteTopic;
import io.millrace.admin.change.Change.ElectUnclean;
import io.millrace.admin.change.Change.Reassign;
import io.millrace.admin.change.Change.RemoveBroker;
import io.millrace.admin.change.Change.ResetOffsets;
import io.millrace.admin.change.Change.SetFeature;
import io.millrace.admin.change.Change.Trim;
import io.millrace.admin.plan.Consent;
import io.millrace.admin.plan.Risk;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.jspecify.annotations.Nullable;

/// A [Change] as flat parameters, which a URL query can express.
public record ChangeRequest(
    @JsonPropertyDescription(ACTIONS) String action,
    @JsonPropertyDescription("The topic, group, broker or feature.") String name,
    @JsonPropertyDescription("Depends on the action, such as PARTITION=OFFSET for trim.")
        List<String> value,
    @JsonPropertyDescription("The settings to remove.") List<String> unset,
    @JsonPropertyDescription("Refuses the change if the topic has another id.")
        @Nullable String topicId,
    List<String> accept)
    implements Consent {
  private static final String ACTIONS =
      "delete-topic, trim, add-partitions, elect-unclean, reassign, configure-topic,"
          + " configure-group, configure-broker, reset-offsets, delete-offsets, delete-group, set-feature or remove-broker";
  private static final String ALL_BROKERS = "default";

  /// A protocol string holds 32,767 bytes, and a character takes up to three.
  private static final int MAX_CHARACTERS = 10_000;

  public static ChangeRequest of(Change change) {
    String name =
        change.resource().equals(Resources.CLUSTER) ? ALL_BROKERS : change.resource().name();
    return switch (change) {
      case DeleteTopic _ -> of("delete-topic", name, List.of());
      case Trim it -> of("trim", name, it.offsets().entrySet());
      case AddPartitions it -> of("add-partitions", name, List.of(it.count()));
      case ElectUnclean it -> of("elect-unclean", name, it.partitions());
      case Reassign it ->
          of(
              "reassign",
              name,
              it.replicas().entrySet().stream()
                  .map(row -> row.getKey() + "=" + String.join(",", texts(row.getValue())))
                  .toList());
      case Configure it ->
          new ChangeRequest(
              "configure-" + it.resource().type().name().toLowerCase(Locale.ROOT),
              name,
              texts(it.set().entrySet()),
              it.unset(),
              null,
              List.of());
      case ResetOffsets it -> of("reset-offsets", name, it.offsets().entrySet());
      case DeleteOffsets it -> of("delete-offsets", name, it.topics());
      case DeleteGroup _ -> of("delete-group", name, List.of());
      case SetFeature it -> of("set-feature", it.feature(), List.of(it.level()));
      case RemoveBroker _ -> of("remove-broker", name, List.of());
    };
  }

  private static ChangeRequest of(String action, String name, Collection<?> values) {
    return new ChangeRequest(action, name, texts(values), List.of(), null, List.of());
  }

  private static List<String> texts(Collection<?> values) {
    return values.stream().map(Object::toString).toList();
  }

  public ChangeRequest withTopicId(String id) {
    return new ChangeRequest(action, name, value, unset, id, accept);
  }

  public ChangeRequest accepting(List<String> risks) {
    return new ChangeRequest(action, name, value, unset, topicId, risks);
  }

  /// @throws InvalidRequestException also for a parameter that the action would ignore
  public Change parse() {
    accept.forEach(Risk.Kind::parse);
    require(
        Stream.of(List.of(name), value, unset)
            .flatMap(List::stream)
            .allMatch(it -> !it.isEmpty() && it.length() <= MAX_CHARACTERS),
        "names and values of 1 to " + MAX_CHARACTERS + " characters");
    Change change;
    try {
      change = toChange();
    } catch (IllegalArgumentException e) {
      throw new InvalidRequestException(
          "A number or a partition in 'name' or 'value' is invalid.", e);
    }
    require(unset.isEmpty() || change instanceof Configure, "no 'unset'");
    require(
        topicId == null || change.resource().type() == ConfigResource.Type.TOPIC, "no 'topic_id'");
    return change;
  }

  private Change toChange() {
    return switch (action) {
      case "delete-topic" -> new DeleteTopic(nameOnly());
      case "trim" -> new Trim(name, pairs(Integer::valueOf, text -> offset(text, -1)));
      case "add-partitions" -> new AddPartitions(name, Integer.parseInt(single()));
      case "elect-unclean" ->
          new ElectUnclean(name, value.stream().map(Integer::valueOf).distinct().toList());
      case "reassign" ->
          new Reassign(
              name,
              pairs(
                  Integer::valueOf,
                  ids -> Stream.of(ids.split(",")).map(Integer::valueOf).toList()));
      case "configure-topic" -> configure(Resources.topic(name));
      case "configure-group" -> configure(Resources.group(name));
      case "configure-broker" ->
          configure(
              name.equals(ALL_BROKERS)
                  ? Resources.CLUSTER
                  : Resources.broker(Integer.parseInt(name)));
      case "reset-offsets" ->
          new ResetOffsets(name, pairs(ApiJson::partition, text -> offset(text, 0)));
      case "delete-offsets" -> new DeleteOffsets(name, value.stream().distinct().toList());
      case "delete-group" -> new DeleteGroup(nameOnly());
      case "set-feature" -> new SetFeature(name, Short.parseShort(single()));
      case "remove-broker" -> new RemoveBroker(Integer.parseInt(nameOnly()));
      default -> throw new InvalidRequestException("The action must be " + ACTIONS + ".");
    };
  }

  private Configure configure(ConfigResource resource) {
    Map<String, String> set = pairs(key -> key, text -> text);
    require(unset.stream().noneMatch(set::containsKey), "each key once");
    return new Configure(resource, set, unset);
  }

  private long offset(String text, long minimum) {
    long offset = Long.parseLong(text);
    require(offset >= minimum, "offsets of at least " + minimum);
    return offset;
  }

  private String nameOnly() {
    require(value.isEmpty(), "no 'value'");
    return name;
  }

  private String single() {
    require(value.size() == 1, "one 'value'");
    return value.getFirst();
  }

  private <K, V> Map<K, V> pairs(Function<String, K> keys, Function<String, V> values) {
    Map<K, V> pairs = new LinkedHashMap<>();
    for (String pair : value) {
      String[] parts = pair.split("=", 2);
      require(parts.length == 2, "each 'value' as KEY=VALUE");
      require(pairs.put(keys.apply(parts[0]), values.apply(parts[1])) == null, "each key once");
    }
    return pairs;
  }

  private void require(boolean condition, String expected) {
    if (!condition) {
      throw new InvalidRequestException(
          "The action " + RequestParser.quote(action) + " takes " + expected + ".");
    }
  }
}
