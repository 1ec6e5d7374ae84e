package io.millrace.cli.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.quorum.FetchingDirectories.Replica;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// Which disk of a node is the one in use, where the leader still lists those it had.
class FetchingDirectoriesTest {
  private static final Uuid LOST = new Uuid(1, 1);
  private static final Uuid NEW = new Uuid(2, 2);
  private static final long FIRST_LOOK = 1_000_000;

  @Test
  void theLostDiskIsNotChosenThoughItIsListedFirst() {
    List<Replica> listed =
        List.of(new Replica(LOST, FIRST_LOOK - 60_000), new Replica(NEW, FIRST_LOOK + 200));

    assertThat(FetchingDirectories.of(listed, FIRST_LOOK, FIRST_LOOK + 300)).contains(List.of(NEW));
  }

  @Test
  void aDiskThatWasLostJustNowIsWaitedFor() {
    List<Replica> listed =
        List.of(new Replica(LOST, FIRST_LOOK - 100), new Replica(NEW, FIRST_LOOK + 200));

    assertThat(FetchingDirectories.of(listed, FIRST_LOOK, FIRST_LOOK + 300)).isEmpty();
    assertThat(
            FetchingDirectories.of(listed, FIRST_LOOK, FIRST_LOOK + FetchingDirectories.SILENCE_MS))
        .contains(List.of(NEW));
  }

  @Test
  void aStoppedNodeHasNone() {
    List<Replica> listed = List.of(new Replica(LOST, FIRST_LOOK - 60_000));

    assertThat(FetchingDirectories.of(listed, FIRST_LOOK, FIRST_LOOK)).contains(List.of());
  }

  @Test
  void twoProcessesWithOneIdAreBothSeen() {
    List<Replica> listed =
        List.of(new Replica(LOST, FIRST_LOOK + 100), new Replica(NEW, FIRST_LOOK + 200));

    assertThat(FetchingDirectories.of(listed, FIRST_LOOK, FIRST_LOOK + 300))
        .contains(List.of(LOST, NEW));
  }
}
