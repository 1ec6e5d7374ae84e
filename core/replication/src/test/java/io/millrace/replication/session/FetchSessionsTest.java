package io.millrace.replication.session;

import static io.millrace.replication.session.TestFetch.newSession;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.Application;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Timer;
import io.millrace.runtime.budget.Budget;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.junit.jupiter.api.Test;

/// Session ids and epochs, and the limits of the cache.
class FetchSessionsTest {

  private static final int UNLIMITED = Integer.MAX_VALUE;

  private final ManualLoop time = new ManualLoop();
  private Application application = Application.UNKNOWN;
  private FetchSessions sessions = cache(UNLIMITED, 64 << 20);

  private FetchSessions cache(int slots, long bytes) {
    return new FetchSessions(
        time,
        time,
        new FetchSessions.Limits(
            slots, new Budget("sessions", Budget.BYTES, bytes), Long.MAX_VALUE),
        new Random(1));
  }

  private static long bytes(int sessions, int partitions) {
    return (long) sessions * FetchSession.SESSION_BYTES
        + (long) partitions * PartitionSet.PARTITION_BYTES;
  }

  /// Begins a request on a new connection.
  private FetchContext open(TestFetch request) {
    FetchContext connection = new FetchContext(sessions, () -> application);
    connection.open(request, time.nanos());
    return connection;
  }

  private FetchContext fetch(TestFetch request) {
    FetchContext connection = open(request);
    connection.release();
    return connection;
  }

  private Errors error(int id, int epoch, int... indexes) {
    return fetch(new TestFetch(id, epoch).with(indexes)).error();
  }

  @Test
  void aSessionRemembersItsPartitionsAndAcceptsEachEpochOnce() {
    int id = fetch(newSession(0, 1)).sessionId();

    FetchContext next = open(new TestFetch(id, 1).with(2));
    assertThat(next.isIncremental()).isTrue();
    assertThat(next.partitions()).extracting(it -> it.key().index()).containsExactly(0, 1, 2);
    next.release();
    assertThat(error(id, 1)).isEqualTo(Errors.INVALID_FETCH_SESSION_EPOCH);
    TestFetch byName = new TestFetch(id, 2);
    byName.topicIds = false;
    assertThat(fetch(byName).error()).isEqualTo(Errors.FETCH_SESSION_TOPIC_ID_ERROR);
    assertThat(error(id, 2)).isEqualTo(Errors.NONE);
    assertThat(fetch(new TestFetch(id, FetchMetadata.FINAL_EPOCH)).sessionId()).isZero();
    assertThat(error(id, 3)).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
  }

  @Test
  void aRequestOnAnotherConnectionSupersedesADelayedOne() {
    int id = fetch(newSession(0, 1)).sessionId();
    FetchContext delayed = open(new TestFetch(id, 1).at(1, 7));

    FetchContext next = open(new TestFetch(id, 2));
    assertThat(next.sessionId()).isEqualTo(id);
    assertThat(next.partitions())
        .extracting(it -> it.requested().fetchOffset)
        .containsExactly(0L, 7L);
    assertThat(delayed.beginResponse(-1)).isEmpty();
    assertThat(delayed.error()).isEqualTo(Errors.INVALID_FETCH_SESSION_EPOCH);
    delayed.close();
    next.release();
    assertThat(error(id, 3)).isEqualTo(Errors.NONE);
    assertThat(sessions.size()).isOne();
  }

  @Test
  void tenThousandConsumersGetSessions() {
    assertThat(IntStream.range(0, 10_000).map(_ -> fetch(newSession(0, 1, 2)).sessionId()))
        .doesNotContain(0);
    assertThat(sessions.size()).isEqualTo(10_000);
  }

  @Test
  void memoryLimitsNewAndGrowingSessions() {
    sessions = cache(UNLIMITED, bytes(2, 10) * 16 / 15 + 1);
    int id = fetch(newSession(0, 1, 2, 3, 4)).sessionId();
    FetchContext refused = open(newSession(0, 1, 2, 3, 4, 5));
    assertThat(refused.sessionId()).isZero();
    assertThat(refused.partitions()).hasSize(6);
    int other = fetch(newSession(0, 1, 2, 3, 4)).sessionId();

    assertThat(error(id, 1, 5)).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
    assertThat(error(other, 1, 5)).isEqualTo(Errors.NONE);
  }

  @Test
  void anApplicationThatLeaksSessionsLeavesSpaceForOthers() {
    sessions = cache(UNLIMITED, bytes(160, 160));
    IntStream.range(0, 200).forEach(_ -> fetch(newSession(0)));
    assertThat(sessions.size()).isEqualTo(150);

    application = Application.of("User:shop", "checkout");
    assertThat(fetch(newSession(0)).sessionId()).isNotZero();
  }

  @Test
  void aConsumerEvictsOnlyAnIdleSession() {
    sessions = cache(2, 1 << 20);
    int active = fetch(newSession(0)).sessionId();
    int idle = fetch(newSession(0)).sessionId();
    assertThat(fetch(newSession(0)).sessionId()).isZero();

    time.advance(FetchSessions.IDLE_NANOS + 1);
    assertThat(error(active, 1)).isEqualTo(Errors.NONE);
    assertThat(fetch(newSession(0)).sessionId()).isNotZero();
    assertThat(error(idle, 1)).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
    assertThat(error(active, 2)).isEqualTo(Errors.NONE);
    assertThat(sessions.evictions()).isOne();
  }

  @Test
  void followersNeedNoSlotsAndEvictOnlyConsumers() {
    sessions = cache(1, bytes(3, 3));
    int consumer = fetch(newSession(0)).sessionId();

    List<Integer> followers = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      assertThat(sessions.evictions()).isZero();
      followers.add(fetch(newSession(0).from(2)).sessionId());
    }
    assertThat(error(consumer, 1)).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
    assertThat(fetch(newSession(0).from(2)).sessionId()).isZero();
    assertThat(followers).allMatch(id -> fetch(new TestFetch(id, 1).from(2)).isIncremental());
  }

  @Test
  void anIdleSessionExpiresOnceItsConnectionHasClosed() {
    FetchContext paused = fetch(newSession(0));
    fetch(newSession(0)).close();
    fetch(newSession(0).from(2));

    time.advance(FetchSessions.IDLE_NANOS);
    assertThat(sessions.size()).isEqualTo(3);
    time.advance(FetchSessions.IDLE_NANOS);
    assertThat(sessions.size()).isOne();
    paused.close();
    time.advance(FetchSessions.IDLE_NANOS);
    assertThat(sessions.size()).isZero();
    assertThat(time.timers).isEmpty();
  }

  @Test
  void aQuotaWithholdsANewSessionAndIsReportedForAnOldOne() {
    FetchContext first = open(newSession(0));
    first.withhold();
    assertThat(first.sessionId()).isZero();
    assertThat(sessions.size()).isZero();

    int id = fetch(newSession(0)).sessionId();
    assertThat(sessions.positions()).singleElement().matches(it -> it.withheldNanos() == -1);
    open(new TestFetch(id, 1)).withhold();
    time.advance(5);
    assertThat(sessions.positions()).singleElement().matches(it -> it.withheldNanos() == 5);
    assertThat(error(id, 2)).isEqualTo(Errors.NONE);
  }

  @Test
  void aSessionThatForgetsEverythingEnds() {
    int id = fetch(newSession(0)).sessionId();

    assertThat(fetch(new TestFetch(id, 1).forgetting(0)).sessionId()).isZero();
    assertThat(sessions.size()).isZero();
  }

  /// Runs all its timers whenever time advances.
  private static final class ManualLoop implements Clock, EventLoop {
    final List<Runnable> timers = new ArrayList<>();
    private long nanos;

    void advance(long by) {
      nanos += by;
      List<Runnable> due = List.copyOf(timers);
      timers.clear();
      due.forEach(Runnable::run);
    }

    @Override
    public long nanos() {
      return nanos;
    }

    @Override
    public long wallMs() {
      return 0;
    }

    @Override
    public String name() {
      return "manual";
    }

    @Override
    public boolean inLoop() {
      return true;
    }

    @Override
    public void execute(Runnable step) {
      step.run();
    }

    @Override
    public Timer schedule(long delayNanos, Runnable step) {
      timers.add(step);
      return () -> timers.remove(step);
    }
  }
}
