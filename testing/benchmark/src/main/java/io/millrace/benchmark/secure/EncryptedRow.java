package io.millrace.benchmark.secure;

import io.millrace.benchmark.broker.SecuredNode;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.row.Row;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.Link;
import io.millrace.benchmark.wire.TlsLink;
import java.io.IOException;

/// The load of another row over connections with TLS.
public final class EncryptedRow extends SecuredRow {
  private final Row load;

  public EncryptedRow(Row load) {
    this.load = load;
  }

  @Override
  protected Link.Entrance entrance(SecuredNode node) {
    return () -> TlsLink.open(node.tls());
  }

  @Override
  protected void prepare(Trial trial, SecuredNode node) throws IOException {
    load.prepare(trial);
  }

  @Override
  protected Measurement run(Trial trial, SecuredNode node) throws IOException {
    String suite;
    try (TlsLink link = TlsLink.open(node.tls())) {
      suite = link.suite();
    }
    Measurement measured = load.run(trial);
    return new Measurement(
        measured.values(), measured.foreign(), suite + "; " + measured.checked());
  }
}
