package io.millrace.benchmark.secure;

import io.millrace.benchmark.broker.SecuredNode;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.ControlConnection;
import io.millrace.benchmark.wire.Link;
import io.millrace.benchmark.wire.TlsLink;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/// Clients that connect, prove themselves, ask once and leave: how many a broker takes with a
/// second of CPU.
public final class ComingRow extends SecuredRow {

  /// What a client goes through before it may ask.
  public enum Door {
    HANDSHAKE,
    SIGN_IN
  }

  private final Door door;
  private final ScramUser user = new ScramUser("bench");

  public ComingRow(Door door) {
    this.door = door;
  }

  @Override
  protected Link.Entrance entrance(SecuredNode node) {
    return switch (door) {
      case HANDSHAKE -> () -> TlsLink.open(node.tls());
      case SIGN_IN -> () -> user.enter(node.users());
    };
  }

  @Override
  protected void prepare(Trial trial, SecuredNode node) throws IOException {
    user.create(node);
  }

  @Override
  protected Measurement run(Trial trial, SecuredNode node) {
    Callers.during(trial.scale().warmSeconds(), () -> ask(trial));
    Meter meter = trial.meter();
    long clients = Callers.during(trial.scale().seconds(), () -> ask(trial));
    Usage usage = trial.stop(meter);
    Map<Metric, Double> values = new EnumMap<>(Metric.class);
    values.put(Metric.REQUESTS_PER_SECOND, clients / usage.seconds());
    values.put(Metric.PER_CPU_SECOND, clients / usage.brokerCpuSeconds());
    values.put(Metric.CLIENT_CPU_PERCENT, 100 * usage.clientCpuSeconds() / usage.seconds());
    return new Measurement(values, usage.foreign(), "%,d clients were answered".formatted(clients));
  }

  /// An answer says that the broker is done with letting the client in, too.
  static void ask(Trial trial) throws IOException {
    try (ControlConnection client = new ControlConnection(trial.entrance().open())) {
      greet(client);
    }
  }

  static void greet(ControlConnection client) throws IOException {
    client.ask(
        ApiKeys.API_VERSIONS,
        new ApiVersionsRequestData()
            .setClientSoftwareName("millrace-bench")
            .setClientSoftwareVersion("1"));
  }
}
