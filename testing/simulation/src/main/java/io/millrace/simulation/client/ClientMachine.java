package io.millrace.simulation.client;

import io.millrace.runtime.Clock;
import io.millrace.runtime.Disk;
import io.millrace.runtime.Entropy;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Network;
import io.millrace.runtime.Workers;
import io.millrace.runtime.World;
import io.millrace.runtime.budget.Budgets;
import io.millrace.simulation.audit.EveryRequestAnswered;
import io.millrace.simulation.audit.quota.NobodyStarves;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A machine whose clients tell what they ask, so that it is judged whether they are answered.
///
/// @param world the machine itself
public record ClientMachine(World world, EveryRequestAnswered answers, NobodyStarves quotas)
    implements World {

  /// Who judges what clients in that world are told of their quotas; null where nobody does, and
  /// clients do not heed it.
  static @Nullable NobodyStarves quotas(World world) {
    return world instanceof ClientProcess process
        ? quotas(process.machine())
        : world instanceof ClientMachine machine ? machine.quotas : null;
  }

  /// Who is told of what clients in that world ask: nobody, unless it is such a machine, or a
  /// process on one.
  static EveryRequestAnswered.Conversation conversation(World world, String client, String host) {
    return switch (world) {
      case ClientMachine machine -> machine.answers.with(client, host, () -> 0);
      case ClientProcess process -> process.conversation(client, host);
      default -> EveryRequestAnswered.unjudged().with(client, host, () -> 0);
    };
  }

  @Override
  public Clock clock() {
    return world.clock();
  }

  @Override
  public Entropy entropy() {
    return world.entropy();
  }

  @Override
  public Budgets budgets() {
    return world.budgets();
  }

  @Override
  public Disk disk() {
    return world.disk();
  }

  @Override
  public Network network() {
    return world.network();
  }

  @Override
  public List<EventLoop> loops() {
    return world.loops();
  }

  @Override
  public EventLoop dedicatedLoop(String name) {
    return world.dedicatedLoop(name);
  }

  @Override
  public Workers workers() {
    return world.workers();
  }
}
