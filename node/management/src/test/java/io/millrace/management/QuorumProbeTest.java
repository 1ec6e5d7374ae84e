package io.millrace.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.health.QuorumStatus;
import io.millrace.runtime.World;
import io.millrace.security.Caller;
import io.millrace.virtual.VirtualWorld;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;

class QuorumProbeTest {

  private static final Caller CALLER =
      new Caller(
          ApiKeys.DESCRIBE_CONFIGS,
          KafkaPrincipal.ANONYMOUS,
          new ListenerName("CONSOLE"),
          SecurityProtocol.PLAINTEXT,
          InetAddress.getLoopbackAddress(),
          null,
          ClientInformation.EMPTY);

  private boolean lostLeader;

  @Test
  void aTimeOutAloneLeavesTheQuorumUnknown() {
    assertThat(afterTimeOut(false))
        .isEqualTo(new QuorumStatus.Unknown("no response within 4000 ms"));
  }

  @Test
  void noControllerIsActiveOnceRaftHasLostItsLeaderToo() {
    assertThat(afterTimeOut(true)).isEqualTo(new QuorumStatus.NoLeader());
  }

  private QuorumStatus afterTimeOut(boolean losesLeader) {
    VirtualWorld world = VirtualWorld.builder(1).build();
    World node = world.node("broker");
    var status =
        new QuorumProbe(
                (_, _) -> new CompletableFuture<>(),
                () -> lostLeader,
                _ -> new CompletableFuture<>(),
                _ -> new CompletableFuture<>(),
                node.clock(),
                node.loops().getFirst())
            .status(CALLER);
    lostLeader = losesLeader;
    world.runFor(TimeUnit.SECONDS.toNanos(5));
    return status.resultNow();
  }
}
