package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.linking.host.LinkHost;
import io.millrace.linking.state.Link;
import io.millrace.metadata.config.DeadLetterSettings;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Before a switch, creates the dead-letter topics that copied settings name and that the link does
/// not mirror. Their groups would otherwise stop at the first failed record.
record DeadLetterTopics(LinkHost host, Link link) {
  private static final Logger LOG = LoggerFactory.getLogger(DeadLetterTopics.class);
  private static final String ENABLE = "errors.deadletterqueue.group.enable";
  private static final int TIMEOUT_MS = 5_000;

  List<String> missing() {
    return GroupSettingsSync.copies(host, link)
        .filter(setting -> setting.key().equals(DeadLetterSettings.TOPIC))
        .map(setting -> DeadLetterSettings.value(host.image(), setting.group(), setting.key()))
        .filter(topic -> !topic.isEmpty() && host.image().topics().getTopic(topic) == null)
        .distinct()
        .toList();
  }

  /// A refusal does not stop the switch: records wait for their letters, and `health` reports that.
  CompletableFuture<?> createMissing() {
    var request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
    for (String name : missing()) {
      var topic =
          new CreatableTopic().setName(name).setNumPartitions(-1).setReplicationFactor((short) -1);
      topic.configs().add(new CreatableTopicConfig().setName(ENABLE).setValue("true"));
      // The source's retention is unknown.
      topic
          .configs()
          .add(new CreatableTopicConfig().setName(TopicConfig.RETENTION_MS_CONFIG).setValue("-1"));
      request.topics().add(topic);
    }
    return request.topics().isEmpty()
        ? completedFuture(null)
        : host.local(request)
            .thenAccept(response ->
                ((CreateTopicsResponseData) response)
                    .topics().stream()
                        .filter(result -> result.errorCode() != Errors.NONE.code())
                        .forEach(result ->
                            LOG.warn(
                                "Link {} cannot create the dead-letter topic {}: {}",
                                link.name(),
                                result.name(),
                                result.errorMessage())));
  }
}
