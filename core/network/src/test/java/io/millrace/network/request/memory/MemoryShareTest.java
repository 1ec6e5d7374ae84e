package io.millrace.network.request.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.network.request.memory.MemoryShare.Claim;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MemoryShareTest {

  private static final int LIMIT = 100;

  private final MemoryShare share = new MemoryShare(LIMIT);
  private final List<Claim> granted = new ArrayList<>();

  private Claim claim() {
    return new Claim(granted::add);
  }

  @Test
  void whoHoldsSomeCanAlwaysBeFinished() {
    Claim first = claim();
    Claim second = claim();
    assertThat(share.take(first, 20, 80)).isTrue();
    assertThat(share.take(second, 20, 80)).isTrue();
    assertThat(share.take(first, 40, 80)).isTrue();
    // Another 20 for the second, and neither could be finished.
    assertThat(share.take(second, 40, 80)).isFalse();
    assertThat(share.take(first, 80, 80)).isTrue();

    share.release(first);
    assertThat(granted).containsExactly(second);
    assertThat(share.used()).isEqualTo(40);
  }

  @Test
  void whoComesLaterDoesNotPassWhoWaits() {
    Claim holder = claim();
    Claim large = claim();
    Claim small = claim();
    share.take(holder, 60, 60);
    assertThat(share.take(large, 90, 90)).isFalse();
    assertThat(share.take(small, 10, 10)).isFalse();

    share.release(holder);
    assertThat(granted).containsExactly(large, small);
  }

  @Test
  void moreThanThereIsIsAllThereIs() {
    Claim huge = claim();
    assertThat(share.take(huge, 10 * LIMIT, 10 * LIMIT)).isTrue();
    assertThat(share.used()).isEqualTo(LIMIT);
  }

  @Test
  void whoLeavesTheLineIsForgotten() {
    Claim holder = claim();
    Claim waiting = claim();
    share.take(holder, LIMIT, LIMIT);
    share.take(waiting, 10, 10);
    assertThat(share.isShort()).isTrue();

    share.release(waiting);
    assertThat(share.isShort()).isFalse();
    share.release(holder);
    assertThat(granted).isEmpty();
    assertThat(share.used()).isZero();
  }

  /// Forty requests at a time, each taking a quarter of a quarter, a quarter, all of its memory.
  @Test
  void nobodyIsStuckHoweverTheyTakeTurns() {
    for (long seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      List<Growing> open = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        open.add(new Growing(1 + random.nextInt(LIMIT)));
      }
      int turns = 0;
      while (!open.isEmpty()) {
        assertThat(turns++).as("seed %d", seed).isLessThan(100_000);
        Growing next = open.get(random.nextInt(open.size()));
        if (next.isWhole()) {
          open.remove(next);
          share.release(next.claim);
        } else {
          next.grow();
        }
        assertThat(share.used()).isBetween(0L, LIMIT + LIMIT / 8L);
      }
      assertThat(share.used()).isZero();
    }
  }

  private final class Growing {
    private final Claim claim = new Claim(Claim::goOn);
    private final int whole;
    private int parts = 16;

    Growing(int whole) {
      this.whole = whole;
    }

    boolean isWhole() {
      return parts == 0 && !claim.waits();
    }

    void grow() {
      if (!claim.waits()) {
        share.take(claim, Math.max(1, whole / parts), whole);
        parts /= 4;
      }
    }
  }

  @Test
  void eachOwnerHasOneSmallClaimThatDoesNotWait() {
    share.take(claim(), LIMIT, LIMIT);
    Claim first = claim();
    Claim second = claim();
    first.setOwner("shop");
    second.setOwner("shop");
    assertThat(share.take(first, 1, 6)).isTrue();
    assertThat(share.take(first, 6, 6)).isTrue();
    assertThat(share.take(second, 6, 6)).isFalse();
    assertThat(share.take(claim(), 6, 6)).isTrue();
    assertThat(share.take(claim(), 1, 1)).as("beyond the overdraft").isFalse();
    share.release(first);
    assertThat(granted).hasSize(1);
  }
}
