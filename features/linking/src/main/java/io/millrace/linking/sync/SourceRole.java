package io.millrace.linking.sync;

import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations.PeerInfo;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/// Checks whether a source is the primary of a link's topics. Its link with a third cluster can
/// change that at any time, and neither lag nor RPO shows it.
///
/// @param topics by local name
public record SourceRole(Link link, PeerInfo source, Map<String, MetadataResponseTopic> topics) {

  /// The topics that are mirrors at the source too.
  public List<String> mirrors() {
    return names(source.mirrors());
  }

  /// The topics that receive no records at the source.
  public List<String> stalled() {
    return names(source.stalled());
  }

  /// @throws InvalidRequestException if the link protects less than it appears to
  public void verify() {
    if (!stalled().isEmpty()) {
      throw new InvalidRequestException(
          stalled().size()
              + " topic(s) are neither writable nor being mirrored at the source, so this copy may be outdated. Check the source's links, or link to the primary.");
    }
    if (link.controlsRemote() && source.nameInUse()) {
      throw new InvalidRequestException(
          "The source has another link of this name, so a switch could not fence it. Delete this link, and create it with another name.");
    }
    verifyLease();
  }

  public void verifyLease() {
    if (link.spec().witness() != null && !mirrors().isEmpty()) {
      throw new InvalidRequestException(
          mirrors().size()
              + " topic(s) are mirrors at the source, so the lease does not fence their primary.");
    }
  }

  private List<String> names(List<String> topicIds) {
    Set<String> ids = Set.copyOf(topicIds);
    return topics.entrySet().stream()
        .filter(topic -> ids.contains(topic.getValue().topicId().toString()))
        .map(Map.Entry::getKey)
        .toList();
  }
}
