package io.millrace.replication.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.replication.lease.FencingProbe.Result;
import io.millrace.replication.lease.LeaseStatus.Facts;
import io.millrace.replication.lease.LeaseStatus.Peer;
import io.millrace.replication.lease.LeaseStatus.State;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LeaseStatusTest {

  /// The last column tells whether `acks=1` waits for broker 2, which lags since the lease ended.
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # lost, stale, broker 1, broker 2, 2 is remote, firewall, state, waits
          0,     false, PENDING, PENDING, false, false, SAFE,     true
          2000,  false, FENCED,  SILENT,  false, false, IN_DOUBT, true
          2000,  true,  FENCED,  DOWN,    false, false, FENCED,   true
          2000,  true,  SILENT,  SILENT,  false, false, ISOLATED, true
          2000,  true,  LISTED,  SILENT,  false, false, IN_DOUBT, true
          2000,  true,  LISTED,  SILENT,  true,  false, ISOLATED, true
          2000,  true,  SILENT,  LISTED,  true,  false, IN_DOUBT, true
          2000,  true,  DOWN,    DOWN,    false, false, IN_DOUBT, false
          2000,  true,  DOWN,    DOWN,    false, true,  ISOLATED, true
          11000, true,  DOWN,    DOWN,    false, true,  IN_DOUBT, false
          11000, true,  LISTED,  SILENT,  false, false, IN_DOUBT, false
          11000, true,  SILENT,  SILENT,  false, false, ISOLATED, true
          """)
  void followsItsTable(
      long lostMs,
      boolean stale,
      Result first,
      Result second,
      boolean remote,
      boolean firewall,
      State state,
      boolean waits) {
    List<Peer> peers = List.of(new Peer(1, false, first), new Peer(2, remote, second));

    LeaseStatus status = LeaseStatus.of(new Facts(lostMs, stale, peers, firewall));

    assertThat(status.state()).isEqualTo(state);
    assertThat(status.mayHaveTakenOver(2, lostMs * 1_000_000)).isEqualTo(waits);
  }
}
