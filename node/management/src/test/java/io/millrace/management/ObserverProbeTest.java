package io.millrace.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.health.QuorumView;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.RegisterControllerRecord;
import org.apache.kafka.common.metadata.RegisterControllerRecord.ControllerEndpoint;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.junit.jupiter.api.Test;

class ObserverProbeTest {
  private static final int DEDICATED = 2;
  private static final int COMBINED = 3;
  private static final int FORMER_CONTROLLER = 4;
  private static final int SILENT = 5;
  private static final int BROKER = 6;

  @Test
  void aRegisteredControllerCountsUnlessItsBrokerReportsOtherRoles() {
    var delta = new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
    Stream.of(DEDICATED, COMBINED, FORMER_CONTROLLER, SILENT)
        .forEach(id -> delta.replay(controller(id)));
    Stream.of(COMBINED, FORMER_CONTROLLER, SILENT, BROKER)
        .forEach(id -> delta.replay(new RegisterBrokerRecord().setBrokerId(id)));
    MetadataImage image = delta.apply(MetadataProvenance.EMPTY);
    var observers =
        Stream.of(DEDICATED, COMBINED, FORMER_CONTROLLER, SILENT, BROKER)
            .map(ObserverProbeTest::member);
    var quorum = new QuorumView(1, 1, 0, 0, List.of(member(1)), observers.toList());

    var probe = new ObserverProbe(() -> image, "CONTROLLER", (broker, _) -> roles(broker));

    assertThat(probe.controllers(quorum).resultNow().endpoints())
        .isEqualTo(Map.of(DEDICATED, "host2:9093", COMBINED, "host3:9093", SILENT, "host5:9093"));
  }

  private static QuorumView.Member member(int id) {
    return new QuorumView.Member(id, 0, 0, 0, new Uuid(1, id));
  }

  private static RegisterControllerRecord controller(int id) {
    var record = new RegisterControllerRecord().setControllerId(id);
    record
        .endPoints()
        .add(new ControllerEndpoint().setName("CONTROLLER").setHost("host" + id).setPort(9093));
    return record;
  }

  private static CompletableFuture<ApiMessage> roles(int broker) {
    if (broker == SILENT) {
      return CompletableFuture.failedFuture(new TimeoutException());
    }
    var roles =
        new DescribeConfigsResourceResult()
            .setValue(broker == COMBINED ? "broker,controller" : "broker");
    return CompletableFuture.completedFuture(
        new DescribeConfigsResponseData()
            .setResults(List.of(new DescribeConfigsResult().setConfigs(List.of(roles)))));
  }
}
