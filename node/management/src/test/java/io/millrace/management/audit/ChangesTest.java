package io.millrace.management.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.junit.jupiter.api.Test;

class ChangesTest {
  private final CreatableTopic topic =
      new CreatableTopic().setName("orders").setNumPartitions(-1).setReplicationFactor((short) -1);

  @Test
  void aCreatedTopicShowsTheDefaultsThatApplied() {
    topic.configs().add(new CreatableTopicConfig().setName("retention.ms").setValue("-1"));

    assertThat(
            audited(new CreatableTopicResult().setNumPartitions(6).setReplicationFactor((short) 3)))
        .isEqualTo("partitions=6 replicas=3 retention.ms=-1");
  }

  @Test
  void aDefaultThatTheResponseOmitsIsCalledOne() {
    topic.setNumPartitions(2);

    assertThat(audited(new CreatableTopicResult())).isEqualTo("partitions=2 replicas=default");
  }

  @Test
  void aManualAssignmentIsCounted() {
    topic.assignments().add(new CreatableReplicaAssignment().setBrokerIds(List.of(1, 2)));

    assertThat(audited(new CreatableTopicResult())).isEqualTo("partitions=1 replicas=2");
  }

  private String audited(CreatableTopicResult result) {
    var request = new CreateTopicsRequestData();
    request.topics().add(topic);
    var response = new CreateTopicsResponseData();
    response.topics().add(result.setName(topic.name()));
    return Outcomes.done(UnreviewedChanges.asked(request), response).getFirst().what();
  }
}
