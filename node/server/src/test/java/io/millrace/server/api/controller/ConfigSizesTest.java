package io.millrace.server.api.controller;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.junit.jupiter.api.Test;

/// How much the controller is given to write at a time.
class ConfigSizesTest {

  private static final int AT_LIMIT = (int) ConfigSizes.MOST_BYTES - 2;

  private static IncrementalAlterConfigsRequestData change(int valueBytes) {
    AlterConfigsResource resource = new AlterConfigsResource().setResourceName("r");
    resource.configs().add(new AlterableConfig().setName("k").setValue("v".repeat(valueBytes)));
    resource.configs().add(new AlterableConfig().setName("").setValue(null));
    IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
    request.resources().add(resource);
    return request;
  }

  private static CreateTopicsRequestData creation(int valueBytes) {
    CreatableTopic topic = new CreatableTopic().setName("t");
    topic.configs().add(new CreatableTopicConfig().setName("k").setValue("v".repeat(valueBytes)));
    CreateTopicsRequestData request = new CreateTopicsRequestData();
    request.topics().add(topic);
    return request;
  }

  @Test
  void settingsUpToTheLimitAreTaken() {
    ConfigSizes.requireFit(change(AT_LIMIT - 1)); // The deletion names its resource, too.
    ConfigSizes.requireFit(creation(AT_LIMIT));
  }

  @Test
  void settingsOverTheLimitAreRefused() {
    assertThatThrownBy(() -> ConfigSizes.requireFit(change(AT_LIMIT)))
        .isInstanceOf(PolicyViolationException.class);
    assertThatThrownBy(() -> ConfigSizes.requireFit(creation(AT_LIMIT + 1)))
        .isInstanceOf(PolicyViolationException.class);
  }
}
