package io.millrace.simulation.scene;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.client.ShareRequests;
import io.millrace.simulation.link.Site;
import java.util.List;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;

/// A share session of the group [ShareRequests#GROUP] for one partition.
final class SiteWorker {
  private final Site site;
  private final TopicPartition partition;
  private int epoch;

  SiteWorker(Site site, TopicPartition partition) {
    this.site = site;
    this.partition = partition;
  }

  List<String> fetch() {
    return ShareRequests.deliveries(send(request(100))).stream()
        .map(ShareRequests.Delivery::value)
        .toList();
  }

  void accept(long offset) {
    ShareFetchRequestData request = request(0);
    ShareRequests.acknowledge(request, partition.partition(), offset, AcknowledgeType.ACCEPT);
    assertThat(ShareRequests.partitions(send(request)))
        .singleElement()
        .matches(it -> it.acknowledgeErrorCode() == 0);
  }

  private ShareFetchRequestData request(int maxRecords) {
    return ShareRequests.fetch(
        "worker", epoch++, site.topicId(partition.topic()), partition.partition(), maxRecords);
  }

  private ShareFetchResponseData send(ShareFetchRequestData request) {
    return (ShareFetchResponseData) site.send(site.leader(partition), request);
  }
}
