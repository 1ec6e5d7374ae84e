package io.millrace.spi;

import io.millrace.metadata.controller.ControllerReply;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the controller to create an internal topic, with at most one request in flight.
public final class InternalTopicCreator {

  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.server.feature.InternalTopicCreator");

  private final InternalTopic topic;
  private final BrokerContext broker;
  private final AtomicBoolean inFlight = new AtomicBoolean();

  /// Confined to the duty loop.
  private Errors lastLogged = Errors.NONE;

  public InternalTopicCreator(InternalTopic topic, BrokerContext broker) {
    this.topic = topic;
    this.broker = broker;
  }

  /// Call repeatedly, from any thread, until the topic appears in the metadata.
  public void request() {
    if (inFlight.compareAndSet(false, true)) {
      int brokers = broker.quorum().image().cluster().brokers().size();
      CreateTopicsRequestData request = new CreateTopicsRequestData();
      request.topics().add(topic.creatable(broker.settings().get().values(), brokers));
      broker
          .quorum()
          .controllerChannel()
          .send(request, ApiKeys.CREATE_TOPICS.latestVersion(), broker.dutyLoop(), this::onReply);
    }
  }

  private void onReply(ControllerReply reply) {
    inFlight.set(false);
    if (reply instanceof ControllerReply.Answered(CreateTopicsResponseData response)) {
      for (CreateTopicsResponseData.CreatableTopicResult result : response.topics()) {
        Errors error = Errors.forCode(result.errorCode());
        if (error != Errors.NONE && error != Errors.TOPIC_ALREADY_EXISTS && error != lastLogged) {
          lastLogged = error;
          LOG.warn(
              "Cannot create the internal topic {} yet: {} {}",
              topic.name(),
              error,
              result.errorMessage());
        }
      }
    }
  }
}
