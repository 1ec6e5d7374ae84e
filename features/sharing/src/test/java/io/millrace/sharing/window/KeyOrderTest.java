package io.millrace.sharing.window;

import static io.millrace.sharing.window.Acknowledgement.ACCEPT;
import static io.millrace.sharing.window.Acknowledgement.REJECT;
import static io.millrace.sharing.window.Acknowledgement.RELEASE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.report.KeyOrderStatus;
import io.millrace.metadata.config.QueueSettings;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyOrderTest {
  private static final long SECOND = 1_000_000_000L;

  private QueueSettings queue = QueueSettings.of(Map.of("share.order", "key"));
  private long now;
  private long logEnd;
  private DeliveryWindow window = new DeliveryWindow(this::settings, 0, List.of(), 0);

  private ShareSettings settings() {
    return new ShareSettings(30_000, 5, 2_000, true, true, "earliest", "dlq.jobs", false, queue);
  }

  private KeyOrder order() {
    return Objects.requireNonNull(window.order());
  }

  private void schedule(String waits) {
    queue = QueueSettings.of(Map.of("share.order", "key", "share.retry.schedule", waits));
  }

  /// One offset for each character: its key, `-` for no key, `|` for a marker, or a space for a
  /// record that compaction has removed.
  private void read(String keys) {
    List<LogEntry> entries = new ArrayList<>();
    for (char key : keys.toCharArray()) {
      long offset = logEnd++;
      if (key == '|') {
        entries.add(new LogEntry.Undeliverable(offset, offset));
      } else if (key != ' ') {
        entries.add(LogEntry.Key.of(offset, key == '-' ? null : ("" + key).getBytes(UTF_8)));
      }
    }
    order().add(entries, logEnd);
  }

  private List<Long> fetch(String member) {
    List<DeliveryRange> acquired = new ArrayList<>();
    window.expire(now);
    window.acquire(0, logEnd - 1, new FetchBudget(member, 500, 1, false), now, acquired);
    return acquired.stream()
        .flatMap(it -> LongStream.rangeClosed(it.first(), it.last()).boxed())
        .toList();
  }

  private void acknowledge(String member, byte type, long... offsets) {
    for (long offset : offsets) {
      var batch = new Acknowledgement(offset, offset, List.of(type));
      assertThat(window.acknowledge(member, List.of(batch), now)).isEqualTo(Errors.NONE);
    }
  }

  private void commit() {
    order().skipUndeliverable();
    window.takeChanges();
    window.onStored();
  }

  @Test
  void aSuccessorWaitsForTheWriteThatFinishesItsPredecessor() {
    read("abab--");
    assertThat(fetch("x")).containsExactly(0L, 1L, 4L, 5L);
    acknowledge("x", ACCEPT, 0);
    window.takeChanges();
    acknowledge("x", ACCEPT, 1);
    assertThat(fetch("y")).isEmpty();
    window.onStored();
    assertThat(fetch("y")).containsExactly(2L);
    commit();
    assertThat(fetch("y")).containsExactly(3L);
  }

  @Test
  void aKeyContinuesOnlyAfterItsDeadLetter() {
    read("aa");
    fetch("x");
    acknowledge("x", REJECT, 0);
    commit();
    assertThat(fetch("x")).isEmpty();
    window.archive(window.ranges().at(0), true);
    commit();
    assertThat(fetch("x")).containsExactly(1L);
  }

  @Test
  void retriesFollowTheScheduleAndDelayOnlyTheirKey() {
    schedule("1s, 1m,1h");
    read("aa");
    fetch("x");
    for (long seconds : new long[] {1, 60, 3_600, 3_600}) {
      acknowledge("x", RELEASE, 0);
      commit();
      now += seconds * SECOND - 1;
      read("b");
      assertThat(fetch("x")).containsExactly(logEnd - 1);
      acknowledge("x", ACCEPT, logEnd - 1);
      now++;
      assertThat(fetch("x")).containsExactly(0L);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "1s,", "s", "-1s", "1.5s", "25d", "99999999999999999999s", "1w"})
  void anInvalidScheduleIsRefused(String waits) {
    assertThatThrownBy(() -> schedule(waits))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("1s,1m,1h");
  }

  @Test
  void aLostLockHoldsEvenASuccessorThatIsWrittenLater() {
    read("ab");
    fetch("x");
    window.releaseAll("x", true, now);
    assertThat(fetch("y")).containsExactly(0L, 1L);
    acknowledge("y", ACCEPT, 0, 1);
    commit();
    read("ac");
    now = 30 * SECOND - 1;
    assertThat(fetch("y")).containsExactly(3L);
    assertThat(order().status(false))
        .isEqualTo(
            new KeyOrderStatus(1, 2, false, new KeyOrderStatus.Blocker("a", 2, "held", 0, 1)));
    now++;
    assertThat(fetch("y")).containsExactly(2L);
    assertThat(order().heldKeys().isEmpty()).isTrue();
  }

  @Test
  void aCleanCloseHoldsNothing() {
    read("aa");
    fetch("x");
    window.releaseAll("x", false, now);
    fetch("y");
    acknowledge("y", ACCEPT, 0);
    commit();
    assertThat(fetch("y")).containsExactly(1L);
  }

  @Test
  void aHoldOutlastsASecondLeaderChange() {
    order().assume(new LostLocks(30 * SECOND, 1, null), new BitSet());
    read("a");
    fetch("x");
    acknowledge("x", ACCEPT, 0);
    BitSet stored = order().heldKeys();

    window = new DeliveryWindow(this::settings, 1, List.of(), now);
    order().assume(new LostLocks(30 * SECOND, 1, null), stored);
    read("abb");
    assertThat(fetch("x")).containsExactly(2L);
    acknowledge("x", ACCEPT, 2);
    commit();
    assertThat(fetch("x")).containsExactly(3L);
    now = 30 * SECOND;
    assertThat(fetch("x")).contains(1L);
  }

  @Test
  void aReloadHoldsOnlyTheKeysThatWereLocked() {
    read("a");
    fetch("x");
    LostLocks locks = Objects.requireNonNull(order().close());

    window = new DeliveryWindow(this::settings, 0, List.of(), now);
    order().assume(locks, new BitSet());
    logEnd = 0;
    read("abab");
    assertThat(fetch("y")).containsExactly(0L, 1L);
    acknowledge("y", ACCEPT, 0, 1);
    commit();
    assertThat(fetch("y")).containsExactly(3L);
  }

  /// Another replica may still have the removed record.
  @Test
  void aRecordWaitsUntilTheRemovalOfAnEarlierOneIsStored() {
    read(" a");
    assertThat(fetch("x")).isEmpty();
    commit();
    assertThat(fetch("x")).containsExactly(1L);
  }

  @Test
  void retentionFreesAKey() {
    schedule("1h");
    read("aaaa");
    fetch("x");
    acknowledge("x", RELEASE, 0);
    window.onLogStart(3);
    commit();
    assertThat(fetch("x")).containsExactly(3L);
  }

  @Test
  void markersDoNotSplitABacklog() {
    read("|a|a||a|");
    for (long offset : new long[] {1, 3, 6}) {
      assertThat(fetch("x")).containsExactly(offset);
      assertThat(window.ranges().size()).isOne();
      acknowledge("x", ACCEPT, offset);
      commit();
    }
    assertThat(window.ranges().start()).isEqualTo(8);
  }

  @Test
  void anUnreadableRecordIsDeliveredAlone() {
    read("a");
    assertThat(order().addUnreadable()).isFalse();
    fetch("x");
    acknowledge("x", ACCEPT, 0);
    commit();
    assertThat(order().addUnreadable()).isTrue();
    logEnd++;
    assertThat(fetch("x")).containsExactly(1L);
    acknowledge("x", ACCEPT, 1);
    assertThat(order().wantsKeys()).isFalse();
    commit();
    assertThat(order().wantsKeys()).isTrue();
  }

  @Test
  void enablingTheOrderWaitsForAllLocks() {
    queue = QueueSettings.of(Map.of());
    window.updateOrder();
    logEnd = 2;
    fetch("x");
    schedule("");
    window.updateOrder();
    acknowledge("x", RELEASE, 0);
    commit();
    assertThat(order().wantsKeys()).isFalse();
    acknowledge("x", ACCEPT, 1);
    assertThat(order().wantsKeys()).isFalse();
    commit();
    assertThat(order().wantsKeys()).isTrue();
  }

  @Test
  void randomWorkFinishesEachKeyInOrderAndLeavesNoState() {
    SplittableRandom random = new SplittableRandom(1);
    StringBuilder log = new StringBuilder();
    Map<Character, Long> latest = new HashMap<>();
    while (log.length() < 20_000 || window.ranges().start() < logEnd) {
      if (log.length() < 20_000) {
        String key = "" + "aabcdefg-| ".charAt(random.nextInt(11));
        log.append(key);
        read(key);
      }
      now += SECOND;
      for (long offset : fetch("x")) {
        char key = log.charAt((int) offset);
        assertThat(key == '-' || latest.getOrDefault(key, 0L) <= offset).isTrue();
        latest.put(key, offset);
        if (random.nextInt(100) > 0) {
          acknowledge("x", (byte) random.nextInt(ACCEPT, REJECT + 1), offset);
        }
      }
      window.releaseAll("x", true, now);
      List.copyOf(window.ranges().archiving()).forEach(range -> window.archive(range, true));
      commit();
      assertThat(now).isLessThan(100_000 * SECOND);
    }
    window.expire(now + 30 * SECOND);
    assertThat(order().heapBytes()).isZero();
  }
}
