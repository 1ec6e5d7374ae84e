package io.millrace.simulation.client.rights;

import io.millrace.runtime.World;
import io.millrace.simulation.client.SimulatedClient;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// A client without rights, one whose right to read comes and goes, and who gives and takes it.
public final class RightsClients implements SimulatedClient {

  /// The topic that the visitor may read at times. It has one partition.
  public static final String LENT = "lent";

  public static final String VISITOR = "visitor";
  public static final String STRANGER = "stranger";

  private final LenderClient lender;
  private final VisitorClient visitor;
  private final StrangerClient stranger;
  private final List<SimulatedClient> all;

  /// @param bootstrap listeners where everybody may do everything
  /// @param listeners where clients sign in
  /// @param topic of the others, which the stranger is after
  /// @param applied what the brokers know of the visitor's rights
  public RightsClients(
      World world,
      List<String> bootstrap,
      List<String> listeners,
      String topic,
      AppliedRights applied) {
    Sights sights = new Sights(applied, world.clock());
    TopicPartition lent = new TopicPartition(LENT, 0);
    lender = new LenderClient(world, bootstrap, lent, VISITOR, sights);
    visitor = new VisitorClient(world, listeners, VISITOR, lent, lender, sights);
    stranger = new StrangerClient(world, listeners, bootstrap, STRANGER, topic);
    all = List.of(lender, visitor, stranger);
  }

  @Override
  public void addFigures(Map<String, Long> figures) {
    figures.put("rights changed", lender.changes());
    figures.put("read with rights", visitor.read());
    figures.put("refused", visitor.refusals() + stranger.refusals());
  }

  @Override
  public void start() {
    all.forEach(SimulatedClient::start);
  }

  @Override
  public void stop() {
    all.forEach(SimulatedClient::stop);
  }

  @Override
  public boolean isIdle() {
    return all.stream().allMatch(SimulatedClient::isIdle);
  }

  @Override
  public String toString() {
    return all.toString();
  }
}
