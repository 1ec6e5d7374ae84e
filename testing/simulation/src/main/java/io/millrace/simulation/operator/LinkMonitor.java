package io.millrace.simulation.operator;

import io.millrace.admin.api.KafkaTransport;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkQuery;
import io.millrace.admin.link.LinkStatus;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.model.Model;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/// Polls `links/status` in one cluster until the end of the run, and passes the responses to the
/// model.
public final class LinkMonitor {

  private final ClusterAccess site;
  private final Model model;
  private final ClusterClient client;
  private final long intervalNanos;
  private String states = "";

  public LinkMonitor(ClusterAccess site, Model model, long intervalNanos) {

    this.site = site;
    this.model = model;
    this.intervalNanos = intervalNanos;
    this.client = site.connect("monitor");
  }

  public void start(boolean withAcls, Runnable onStatus) {
    client
        .loop()
        .execute(() -> {
          pollStatus(onStatus);
          if (withAcls) {
            pollAcls();
          }
        });
  }

  private void pollStatus(Runnable onStatus) {
    long askedNanos = site.nanos.getAsLong();
    client.toAny(
        ApiKeys.DESCRIBE_CONFIGS,
        KafkaTransport.read(LinkOperations.STATUS, new LinkQuery(null)),
        response -> {
          if (response instanceof DescribeConfigsResponseData data
              && data.results().getFirst().errorCode() == 0) {
            List<LinkStatus> links =
                ClusterReader.ownLinks(
                    model.program, KafkaTransport.response(LinkOperations.STATUS, data));
            logChanges(links);
            model.onStatus(site.name, askedNanos, links);
            onStatus.run();
          }
          client.loop().schedule(intervalNanos, () -> pollStatus(onStatus));
        });
  }

  private void logChanges(List<LinkStatus> links) {
    String now =
        links.stream()
            .map(it ->
                it.link().name()
                    + " is "
                    + it.state()
                    + " in epoch "
                    + it.epoch()
                    + " "
                    + it.problems())
            .collect(Collectors.joining("; "));
    if (!now.equals(states)) {
      site.timeline.tell(site.name, now.isEmpty() ? "has no link" : now);
    }
    states = now;
  }

  private void pollAcls() {
    client.toAny(
        ApiKeys.DESCRIBE_ACLS,
        ClusterReader.describeAcls(),
        response -> {
          if (response instanceof DescribeAclsResponseData data && data.errorCode() == 0) {
            model.onMirroredAcls(site.name, ClusterReader.topics(data));
          }
          client.loop().schedule(intervalNanos, this::pollAcls);
        });
  }
}
