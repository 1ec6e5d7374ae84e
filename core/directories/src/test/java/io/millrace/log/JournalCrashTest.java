package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.journal.Journal;
import io.millrace.virtual.Crash;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// J1 to J4 of [io.millrace.log.journal], at every operation of the disk. `-Djournal.seeds=N` plays
/// more lives.
class JournalCrashTest {

  private static final int STEPS = 70;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Integer.getInteger("journal.seeds", 1));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void keepsWhatWasAcknowledgedWhereverThePowerFails(long seed) {
    for (int operation = 1; ; operation++) {
      JournaledLife life = new JournaledLife(seed);
      Runnable workAndStop =
          () -> {
            life.work(STEPS);
            life.hosted.stop();
          };
      if (!life.hosted.crashes(operation, Crash.POWER, workAndStop)) {
        assertThat(life.hosted.journalFigures().writtenBytes())
            .as("the ring was reused")
            .isGreaterThan(Journal.MIN_BYTES);
        return;
      }
      life.hosted.start();
      life.verify("power failure at operation " + operation);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void keepsItWhereverTheReplayIsInterrupted(long seed) {
    for (Crash first : Crash.values()) {
      boolean interrupted = true;
      for (int operation = 1; interrupted; operation++) {
        JournaledLife life = new JournaledLife(seed);
        life.hosted.crashes(300, first, () -> life.work(Integer.MAX_VALUE));
        interrupted = life.hosted.crashes(operation, Crash.POWER, life.hosted::start);
        life.hosted.powerOff();
        life.hosted.start();
        life.verify(first + ", then a power failure at operation " + operation + " of the start");
      }
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void keepsItOverManyLives(long seed) {
    JournaledLife life = new JournaledLife(seed);
    Random random = new Random(seed);
    for (int i = 0; i < 150; i++) {
      Crash how = random.nextInt(3) == 0 ? Crash.KILL : Crash.POWER;
      life.hosted.crashes(1 + random.nextInt(600), how, () -> life.work(Integer.MAX_VALUE));
      while (life.hosted.crashes(1 + random.nextInt(600), Crash.KILL, life.hosted::start)) {}
      life.verify("life " + i);
    }
  }
}
