package io.millrace.security;

import io.millrace.metadata.config.DeadLetterSettings;
import io.millrace.security.Authorization.Refusal;
import java.net.InetAddress;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Brokers write dead letters with their own identity, on behalf of the authors of the
/// [DeadLetterSettings]. A group can subscribe to another topic at any time, so the authors are
/// authorized again for each batch of letters.
public record DeadLetterAuthorization(Authorization authorization, MetadataImage image) {
  /// @param values the settings that the change assigns
  public ApiError checkChange(Caller caller, String group, Map<String, String> values) {
    String topic =
        values.get(DeadLetterSettings.TOPIC) instanceof String name
            ? name.trim()
            : DeadLetterSettings.value(image, group, DeadLetterSettings.TOPIC);
    boolean copies =
        !topic.isEmpty()
            && DeadLetterSettings.KEYS.stream()
                .anyMatch(key -> DeadLetterSettings.enablesCopy(key, values.get(key)));
    return !copies || authorization.allows(caller, AclOperation.WRITE, ResourceType.TOPIC, topic)
        ? ApiError.NONE
        : new ApiError(
            Errors.TOPIC_AUTHORIZATION_FAILED,
            "Setting up dead letters requires WRITE on the dead-letter topic.");
  }

  /// The stored form of a caller. One that may read and write all topics is not named, so that a
  /// queue does not depend on the account of an administrator.
  ///
  /// @param forwarded false for a broker's own request, which copies or restores the setting of an
  ///   unknown user
  /// @return null if no user's ACLs were checked
  public @Nullable String author(Caller caller, boolean forwarded) {
    if (Stream.of(AclOperation.READ, AclOperation.WRITE)
        .allMatch(it -> allowsOnAllTopics(caller, it))) {
      boolean checked = forwarded && !caller.isNode() && authorization.plugin().isPresent();
      return checked ? DeadLetterSettings.UNRESTRICTED : null;
    }
    return String.join(
        " ",
        caller.protocol().name,
        caller.listener().value(),
        caller.address().getHostAddress().split("%", 2)[0],
        caller.principal().getPrincipalType(),
        caller.principal().getName());
  }

  private boolean allowsOnAllTopics(Caller caller, AclOperation operation) {
    return authorization.allowsOnAll(caller, operation, ResourceType.TOPIC, "")
        && image.topics().topicsByName().keySet().stream()
            .allMatch(topic ->
                authorization.allows(caller, operation, ResourceType.TOPIC, topic, Refusal.QUIET));
  }

  /// Whether all authors may read the source and write the group's dead-letter topic.
  public boolean allowsLetters(String group, String source) {
    String destination = DeadLetterSettings.value(image, group, DeadLetterSettings.TOPIC);
    return DeadLetterSettings.authors(image, group).stream()
        .map(DeadLetterAuthorization::parse)
        .allMatch(author ->
            authorization.allows(author, AclOperation.READ, ResourceType.TOPIC, source)
                && authorization.allows(
                    author, AclOperation.WRITE, ResourceType.TOPIC, destination));
  }

  private static Caller parse(String author) {
    String[] parts = author.split(" ", 5);
    return new Caller(
        ApiKeys.PRODUCE,
        new KafkaPrincipal(parts[3], parts[4]),
        new ListenerName(parts[1]),
        SecurityProtocol.forName(parts[0]),
        InetAddress.ofLiteral(parts[2]),
        null,
        ClientInformation.EMPTY);
  }
}
