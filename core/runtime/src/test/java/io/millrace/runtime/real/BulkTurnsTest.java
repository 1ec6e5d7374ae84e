package io.millrace.runtime.real;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BulkTurnsTest {
  private final BulkTurns turns = new BulkTurns();
  private final StringBuilder sent = new StringBuilder();

  private void send(char who, int parts, int bytes) {
    if (parts == 0) {
      return;
    }
    if (turns.take(bytes)) {
      sent.append(who);
      send(who, parts - 1, bytes);
    } else {
      turns.await(() -> send(who, parts, bytes));
    }
  }

  /// With a bar for each look at the sockets.
  private String rounds() {
    while (turns.nextRound()) {
      sent.append('|');
      turns.serve();
    }
    return sent.toString();
  }

  @Test
  void largePartsLeaveInTurnsWithALookBetween() {
    send('a', 3, BulkTurns.TURN_BYTES);
    send('b', 2, BulkTurns.TURN_BYTES);
    assertThat(rounds()).isEqualTo("a|a|b|a|b");
  }

  @Test
  void smallPartsShareATurn() {
    send('a', 3, BulkTurns.TURN_BYTES / 2);
    send('b', 1, 1);
    assertThat(rounds()).isEqualTo("aa|ab");
  }

  @Test
  void turnsAreLongOnlyWhileBulkReadersAreAlone() {
    send('a', (int) (BulkTurns.LONE_AFTER_BYTES / BulkTurns.TURN_BYTES), BulkTurns.TURN_BYTES);
    rounds();
    sent.setLength(0);

    send('b', 10, BulkTurns.TURN_BYTES);
    assertThat(rounds()).isEqualTo("bbbbbbbb|bb");
    sent.setLength(0);

    turns.onOtherRequest();
    send('c', 3, BulkTurns.TURN_BYTES);
    assertThat(rounds()).isEqualTo("c|c|c");
  }

  @Test
  void aNewcomerWaitsBehindTheLine() {
    send('a', 2, BulkTurns.TURN_BYTES);
    turns.nextRound();
    send('b', 1, 1);
    assertThat(rounds()).isEqualTo("a|a|b");
  }
}
