package io.millrace.admin.acl;

import io.millrace.admin.text.InvalidInput;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.security.authorizer.AclEntry;

/// What people type, in Kafka's terms.
public final class AclWords {
  public static final String EVERYBODY = "User:*";
  public static final String ANYWHERE = "*";

  /// `User:`, or the type of another principal, which some clusters have.
  private static final Pattern TYPED = Pattern.compile("[A-Z][A-Za-z]*:.+", Pattern.DOTALL);

  private static final String RESOURCES =
      "allowed: topic NAME, group NAME, transactional-id NAME, cluster, delegation-token NAME, user"
          + " NAME; all names with a common start: --prefix START, or 'START*' in quotes";

  private AclWords() {}

  /// `alice` and `User:alice` are the same.
  public static String principal(String user) {
    if (user.isEmpty()) {
      throw new InvalidInput("the user name is missing", "all users: '*'");
    }
    return TYPED.matcher(user).matches() ? user : "User:" + user;
  }

  /// An address as brokers write it, since they compare text; a network as it was typed.
  public static String host(String text) {
    if (text.equals(ANYWHERE)) {
      return text;
    }
    int slash = text.indexOf('/');
    try {
      InetAddress address = InetAddress.ofLiteral(slash < 0 ? text : text.substring(0, slash));
      if (slash < 0) {
        return address.getHostAddress();
      }
      int bits = Integer.parseInt(text.substring(slash + 1));
      if (bits >= 0 && bits <= address.getAddress().length * Byte.SIZE) {
        return text;
      }
    } catch (IllegalArgumentException _) {
      // Said below.
    }
    throw new InvalidInput(
        "--host " + text + " is neither an address nor a network",
        "for example: 10.0.0.7, 10.0.0.0/8 or ::1; brokers do not resolve host names");
  }

  /// `topic orders group billing cluster`.
  public static List<ResourcePattern> resources(
      List<String> words, BiFunction<ResourceType, String, ResourcePattern> naming) {
    List<ResourcePattern> resources = new ArrayList<>();
    for (int i = 0; i < words.size(); i++) {
      ResourceType type = type(words.get(i));
      if (type == ResourceType.CLUSTER) {
        resources.add(new ResourcePattern(type, Resource.CLUSTER_NAME, PatternType.LITERAL));
        boolean named = i + 1 < words.size() && words.get(i + 1).equals(Resource.CLUSTER_NAME);
        i += named ? 1 : 0;
      } else if (i + 1 == words.size() || words.get(i + 1).isEmpty()) {
        throw new InvalidInput("which " + words.get(i) + "?", RESOURCES);
      } else {
        i++;
        resources.add(naming.apply(type, words.get(i)));
      }
    }
    return resources;
  }

  public static ResourceType type(String word) {
    ResourceType type = ResourceType.fromString(word.replace('-', '_'));
    if (type == ResourceType.UNKNOWN || type == ResourceType.ANY) {
      throw new InvalidInput("there is no resource of type " + word, RESOURCES);
    }
    return type;
  }

  /// What `read,write`, `producer` or `consumer` mean for a resource of this type.
  ///
  /// @throws InvalidInput if it makes no sense there
  public static Set<AclOperation> operations(String words, ResourceType type) {
    for (String word : words.split(",", -1)) {
      Bundle bundle = Bundle.of(word);
      if (bundle != Bundle.NONE) {
        bundle.requireRights(type);
      } else if (!possible(type).contains(parsed(word))) {
        throw new InvalidInput(
            "there is no operation " + word + " on a " + word(type), allowed(possible(type)));
      }
    }
    return meant(words, type);
  }

  /// The same, but what makes no sense there means nothing.
  public static Set<AclOperation> meant(String words, ResourceType type) {
    Set<AclOperation> operations = EnumSet.noneOf(AclOperation.class);
    for (String word : words.split(",", -1)) {
      Bundle bundle = Bundle.of(word);
      operations.addAll(bundle == Bundle.NONE ? Set.of(operation(word)) : bundle.rights(type));
    }
    return operations;
  }

  private static AclOperation parsed(String word) {
    return AclOperation.fromString(word.replace('-', '_'));
  }

  public static AclOperation operation(String word) {
    AclOperation operation = parsed(word);
    if (operation == AclOperation.UNKNOWN || operation == AclOperation.ANY) {
      throw new InvalidInput(
          "there is no operation " + (word.isEmpty() ? "without a name" : word),
          allowed(AclEntry.ACL_OPERATIONS) + "; producer, consumer");
    }
    return operation;
  }

  private static Set<AclOperation> possible(ResourceType type) {
    Set<AclOperation> possible = EnumSet.of(AclOperation.ALL);
    possible.addAll(AclEntry.supportedOperations(type));
    return possible;
  }

  private static String allowed(Set<AclOperation> operations) {
    return "allowed: "
        + operations.stream().map(AclWords::word).sorted().collect(Collectors.joining(", "));
  }

  /// `TRANSACTIONAL_ID` as `transactional-id`.
  public static String word(Enum<?> name) {
    return name.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// @param prefix the name is a prefix, even without a trailing asterisk
  /// @param literal a trailing asterisk is part of the name
  public static ResourcePattern pattern(
      ResourceType type, String name, boolean prefix, boolean literal) {
    if (name.equals(ResourcePattern.WILDCARD_RESOURCE)) {
      return new ResourcePattern(type, ResourcePattern.WILDCARD_RESOURCE, PatternType.LITERAL);
    }
    boolean starred = !literal && name.endsWith(ResourcePattern.WILDCARD_RESOURCE);
    String start = starred ? name.substring(0, name.length() - 1) : name;
    boolean prefixed = starred || prefix;
    // One letter more, because names may begin with a dot, but not be one.
    if (type == ResourceType.TOPIC && !Topic.isValid(prefixed ? start + "x" : start)) {
      throw new InvalidInput(
          "invalid topic name " + start,
          "letters, digits, '.', '_' and '-' are allowed, and one asterisk at the end");
    }
    return new ResourcePattern(type, start, prefixed ? PatternType.PREFIXED : PatternType.LITERAL);
  }
}
