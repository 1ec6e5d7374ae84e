package io.millrace.replication.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.peer.Peers;
import io.millrace.replication.fetcher.FetcherHost;
import io.millrace.replication.limits.ReplicationQuotas;
import io.millrace.replication.limits.ReplicationSettings;
import io.millrace.replication.state.Reachability;
import io.millrace.runtime.World;
import io.millrace.virtual.VirtualWorld;
import java.nio.ByteBuffer;
import org.apache.kafka.metadata.BrokerRegistration;
import org.junit.jupiter.api.Test;

class RegionLinkTest {
  private final World world = VirtualWorld.builder(1).build().node("broker");
  private final RegionLink link =
      new RegionLink(
          new Host(world, null, ReplicationSettings.DEFAULTS, null, 1, 1),
          world.loops().getFirst(),
          new BrokerRegistration.Builder().setId(2).build());

  @Test
  void anIdlePeerWithoutHeartbeatsIsReachableWhileItResponds() {
    assertThat(afterResponsesOnly()).isEqualTo(Reachability.REACHABLE);
  }

  @Test
  void aPeerWhoseHeartbeatsStopIsUnreachableAlthoughItResponds() {
    link.onFetch(true);

    assertThat(afterResponsesOnly()).isEqualTo(Reachability.UNREACHABLE);
  }

  private Reachability afterResponsesOnly() {
    for (int i = 0; i < 10; i++) {
      link.onTick(true);
      link.onResponse((short) 15, ByteBuffer.allocate(0));
    }
    return link.reachability();
  }

  private record Host(
      World world,
      Peers peers,
      ReplicationSettings settings,
      ReplicationQuotas quotas,
      int brokerId,
      long brokerEpoch)
      implements FetcherHost {
    @Override
    public Address addressOf(int broker) {
      return null;
    }
  }
}
