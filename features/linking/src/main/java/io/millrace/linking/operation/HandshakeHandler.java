package io.millrace.linking.operation;

import io.millrace.admin.link.LedgerEntry;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.ledger.Ledger;
import io.millrace.linking.state.Claim;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations.Handshake;
import io.millrace.linking.state.PeerOperations.PeerInfo;
import io.millrace.linking.sync.ChainedCopies;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.LinkedTopic.Mode;
import io.millrace.spi.management.OperationContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.image.MetadataImage;

/// Describes this cluster's links and read-only topics to another cluster.
public record HandshakeHandler(LinkHost host) {

  public PeerInfo handle(OperationContext context, Handshake request) {
    MetadataImage image = host.image();
    Map<String, Link> links = new TreeMap<>();
    Link.all(image).forEach(link -> links.put(link.name(), link));
    List<String> mirrors = new ArrayList<>();
    List<String> stalled = new ArrayList<>();
    List<String> foreign = new ArrayList<>();
    List<String> claimed = new ArrayList<>();
    List<String> linked = new ArrayList<>();
    List<String> mirrorsOfCaller = new ArrayList<>();
    Map<String, LedgerEntry> withCaller = new TreeMap<>();
    for (Link link : links.values()) {
      LedgerEntry last = new Ledger(image, link).last();
      boolean leadsToCaller = last.remote().isSameCluster(request.caller());
      if (link.isMesh() || leadsToCaller) {
        withCaller.put(link.name(), last);
      }
      link.topics(image)
          .forEach((name, topic) -> {
            if (context.seesTopic(name)) {
              linked.add(topic.topicId().toString());
              if (link.state().claimsPrimary() && link.prefix().isEmpty()) {
                claimed.add(topic.topicId().toString());
              }
              if (leadsToCaller && topic.isMirror() && !link.state().acceptsWrites()) {
                mirrorsOfCaller.add(topic.topicId().toString());
              }
            }
          });
    }
    for (String name : LinkedTopic.TABLE.keys(image)) {
      if (LinkedTopic.of(image, name) instanceof LinkedTopic topic
          && topic.mode() != Mode.WRITABLE
          && context.seesTopic(name)) {
        String id = topic.topicId().toString();
        Link owner = links.get(topic.link());
        if (topic.isMirror()) {
          mirrors.add(id);
        }
        if (owner == null || !owner.state().fetches()) {
          stalled.add(id);
        }
        if (owner != null && !withCaller.containsKey(owner.name())) {
          foreign.add(id);
        }
      }
    }
    Link link = links.get(request.name());
    return new PeerInfo(
        link == null ? 0 : link.epoch(),
        link != null
            && !link.isMesh()
            && (link.controlsRemote() || !request.hasPrefix())
            && !(withCaller.containsKey(link.name()) && link.state().acceptsWrites()),
        !request.tierStore().isEmpty() && request.tierStore().equals(host.settings().tierStore()),
        mirrors,
        stalled,
        foreign,
        claimed,
        linked,
        withCaller.get(request.name()) instanceof LedgerEntry last
            ? Claim.of(host.identity(), last)
            : null,
        ChainedCopies.publish(image, context::seesTopic),
        mirrorsOfCaller);
  }
}
