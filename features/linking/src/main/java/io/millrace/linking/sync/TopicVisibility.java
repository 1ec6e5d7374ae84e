package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.millrace.admin.plan.Risk;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.state.Link;
import io.millrace.linking.sync.AclSync.Acl;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/// Checks that the link's user may describe every topic that the filters can select. The source
/// omits other topics from its list without an error.
///
/// Brokers authorize a name before they look it up. Each filter is therefore tried with a name that
/// only a wildcard or prefixed ACL covers, and so is each name in an ACL: with
/// `allow.everyone.if.no.acl.found`, an ALLOW for another user also hides a topic.
public record TopicVisibility(LinkHost host, Link link) {
  private static final String ANY_TEXT = "0millrace-link-probe";

  public CompletableFuture<List<Risk>> check() {
    return new AclSync(host, link)
        .source()
        .thenCompose(this::probe)
        .exceptionallyCompose(failure ->
            switch (Errors.forException(failure)) {
              case SECURITY_DISABLED -> completedFuture(List.of());
              case CLUSTER_AUTHORIZATION_FAILED -> probe(List.of()).thenApply(this::withoutAcls);
              default -> failedFuture(failure);
            });
  }

  private List<Risk> withoutAcls(List<Risk> found) {
    return found.isEmpty() && filters().stream().anyMatch(filter -> filter.contains("*"))
        ? List.of(
            Risk.of(
                Risk.Kind.UNKNOWN,
                "topics",
                "The link cannot verify that it sees the whole filter: a DENY ACL would hide a topic. Grant it DESCRIBE on the source cluster, or list the topics by name."))
        : found;
  }

  private List<String> filters() {
    return link.spec().topicsInclude().isEmpty() ? List.of("*") : link.spec().topicsInclude();
  }

  private CompletableFuture<List<Risk>> probe(List<Acl> acls) {
    List<String> patterns = new ArrayList<>(filters());
    for (Acl acl : acls) {
      if (acl.type() == ResourceType.TOPIC) {
        if (acl.pattern() == PatternType.PREFIXED) {
          filters().stream()
              .filter(filter -> filter.contains("*"))
              .forEach(filter -> patterns.add(acl.name() + filter.substring(filter.indexOf('*'))));
        } else {
          patterns.add(acl.name());
        }
      }
    }
    Map<String, String> byName = new TreeMap<>();
    patterns.forEach(pattern -> byName.put(pattern.replace("*", ANY_TEXT), pattern));
    var request =
        new MetadataRequestData()
            .setAllowAutoTopicCreation(false)
            .setTopics(
                byName.keySet().stream()
                    .filter(link::selectsTopic)
                    .map(name -> new MetadataRequestTopic().setName(name))
                    .toList());
    return host.remote(link)
        .send(request)
        .thenApply(response ->
            ((MetadataResponseData) response)
                .topics().stream()
                    .filter(topic -> topic.errorCode() == Errors.TOPIC_AUTHORIZATION_FAILED.code())
                    .map(MetadataResponseTopic::name)
                    .sorted()
                    .map(name ->
                        Risk.of(
                            Risk.Kind.LOSES_RECORDS,
                            "topic " + link.prefix() + byName.get(name),
                            "The link cannot see the whole filter, so matching topics may be missing. Grant it DESCRIBE on "
                                + byName.get(name)
                                + " at the source, or narrow the filter."))
                    .toList());
  }
}
