package io.millrace.tiering.store.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.StoreSettings;
import io.millrace.virtual.VirtualWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LanesTest {
  private static final long MS = 1_000_000;

  private final VirtualWorld world = VirtualWorld.builder(1).build();
  private final Lanes lanes = Lanes.of(world.node("n1"), new StoreSettings(Map.of()));
  private final List<String> outcomes = new ArrayList<>();

  @Test
  void theRateSpacesRequestsAndANewRateHoldsAtOnce() {
    lanes.limit(1_000, Long.MAX_VALUE);
    send(lanes.uploads(), 10, then -> then.onDone("done"));

    world.runFor(2_500 * MS);
    assertThat(outcomes).hasSize(3);
    lanes.limit(Long.MAX_VALUE, Long.MAX_VALUE);
    world.runFor(100 * MS);
    assertThat(outcomes).hasSize(10);
  }

  @Test
  void uploadsThatHangFailSoonAndOnceAndKeepNoDownloadWaiting() {
    List<Completion<String>> hanging = new ArrayList<>();
    lanes.limit(100_000, Long.MAX_VALUE);
    send(lanes.uploads(), 100, hanging::add);
    send(lanes.downloads(), 1, then -> then.onDone("done"));

    world.runFor(1_000 * MS);
    assertThat(outcomes).containsExactly("done");
    outcomes.clear();
    world.runFor(60_000 * MS);
    hanging.forEach(late -> late.onDone("late"));
    world.runFor(1_000 * MS);
    assertThat(outcomes).hasSize(100).containsOnly("failed");
  }

  private void send(Lane lane, int requests, Call<String> call) {
    for (int i = 0; i < requests; i++) {
      lane.queued("key", 1_000, call)
          .start(Completion.of(outcomes::add, _ -> outcomes.add("failed")));
    }
  }
}
