package io.millrace.benchmark.secure;

import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.SecuredNode;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.row.Row;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.Link;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A row that measures a [SecuredNode] a broker, which takes that broker's place.
public abstract class SecuredRow implements Row {
  private final Map<BrokerUnderTest, SecuredNode> nodes = new HashMap<>();

  /// Lines of `server.properties` that this row needs.
  protected String settings() {
    return "";
  }

  /// How the row's load comes in.
  protected abstract Link.Entrance entrance(SecuredNode node);

  @Override
  public final void prepare(Trial trial) throws IOException {
    trial.broker().stop();
    SecuredNode node = SecuredNode.of(trial.broker(), trial.row(), settings());
    nodes.put(trial.broker(), node);
    node.broker().start();
    prepare(on(node, trial), node);
  }

  @Override
  public final Measurement run(Trial trial) throws IOException {
    SecuredNode node = nodes.get(trial.broker());
    if (node == null) {
      throw new IllegalStateException("not prepared");
    }
    node.broker().settle();
    return run(on(node, trial), node);
  }

  @Override
  public final void finish(Trial trial) throws IOException {
    SecuredNode node = nodes.remove(trial.broker());
    if (node != null) {
      node.close();
    }
  }

  /// Once a node, which runs.
  protected void prepare(Trial trial, SecuredNode node) throws IOException {}

  /// Measures once.
  ///
  /// @param trial whose broker is the secured node
  protected abstract Measurement run(Trial trial, SecuredNode node) throws IOException;

  private Trial on(SecuredNode node, Trial trial) {
    List<Long> others =
        nodes.values().stream()
            .filter(each -> each != node && each.broker().isRunning())
            .map(each -> each.broker().pid())
            .toList();
    return new Trial(
        trial.row(), node.broker(), others, trial.scale(), trial.number(), entrance(node));
  }
}
