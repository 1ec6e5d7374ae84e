package io.millrace.network.request.connection;

import static io.millrace.network.request.connection.WireStage.frame;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.network.request.connection.WireStage.Client;
import io.millrace.network.request.memory.MemoryShares;
import io.millrace.runtime.MemoryLimits;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// More connections than file descriptors, all from one address.
class ConnectionBudgetTest {

  private static final int TOO_MANY = 300;

  private final WireStage stage =
      new WireStage(
          1,
          ApiTable.builder()
              .serve(
                  ApiKeys.API_VERSIONS,
                  (request, _, out) -> {
                    if (request.clientId().equals("replica")) {
                      request
                          .connection()
                          .identity()
                          .software(new ClientInformation("millrace", "1"));
                    }
                    out.respond(new ApiVersionsResponseData());
                  })
              .build(),
          MemoryShares.of(MemoryLimits.USUAL, -1, 1),
          512);

  private Client connect(String clientId) {
    Client client = stage.connect();
    client.send(frame(clientId, ApiKeys.API_VERSIONS, 0, 1, new ApiVersionsRequestData()));
    stage.until(() -> !client.frames.isEmpty());
    stage.pass(1);
    return client;
  }

  private List<Client> leak() {
    return IntStream.range(0, TOO_MANY).mapToObj(i -> connect("leak-" + i)).toList();
  }

  @AfterEach
  void eachOpenConnectionIsChargedOnce() {
    assertThat(stage.path.connectionBudget().used())
        .isEqualTo(stage.gate.open())
        .isLessThan(stage.path.connectionCapacity());
  }

  @Test
  void aLeakIsRefusedAndOtherApplicationsContinue() {
    Client quiet = connect("checkout");
    stage.pass(5_000);
    List<Client> leaked = leak();

    assertThat(leaked.subList(0, 200)).noneMatch(client -> client.closed);
    assertThat(leaked.getLast().closed).isTrue();
    assertThat(List.of(quiet, connect("billing"))).noneMatch(client -> client.closed);
  }

  @Test
  void aClientThatLooksLikeTheLeakDisplacesAnIdleConnection() {
    leak();
    stage.pass(2_000);
    int open = stage.gate.open();

    assertThat(connect("leak-0").closed).isFalse();
    assertThat(stage.gate.open()).isEqualTo(open);
  }

  @Test
  void silentConnectionsGiveWayOldestFirst() {
    List<Client> silent = IntStream.range(0, TOO_MANY).mapToObj(_ -> stage.connect()).toList();

    for (int i = 0; i < 50; i++) {
      assertThat(connect("checkout").closed).isFalse();
    }
    assertThat(silent.getFirst().closed).isTrue();
    assertThat(silent.getLast().closed).isFalse();
  }

  @Test
  void otherApplicationsReclaimTheIdleConnectionsOfALeak() {
    leak();
    stage.pass(2_000);

    List<Client> others = IntStream.range(0, 50).mapToObj(_ -> connect("checkout")).toList();
    assertThat(others).noneMatch(client -> client.closed);
  }

  @Test
  void nodesAndOperatorsConnectToAFullNode() {
    for (int i = 0; i < TOO_MANY; i++) {
      connect("x".repeat(i / 20) + "-" + "y".repeat(i % 20));
    }

    assertThat(connect("another").closed).isTrue();
    assertThat(List.of(connect("replica"), connect("millrace-cli")))
        .noneMatch(client -> client.closed);
  }

  @Test
  void aClientWithoutClusterActionIsNoNode() {
    connect("replica");
    stage.path.setAuthorization(
        new Authorization() {
          @Override
          public boolean allows(
              Caller caller,
              AclOperation operation,
              ResourceType type,
              String name,
              Refusal refusal) {
            return allowsOnAny(caller, operation, type);
          }

          @Override
          public boolean allowsOnAny(Caller caller, AclOperation operation, ResourceType type) {
            return operation != AclOperation.CLUSTER_ACTION;
          }
        });
    connect("replica");

    assertThat(stage.accepted).map(it -> it.account().isNode()).containsExactly(true, false);
  }
}
