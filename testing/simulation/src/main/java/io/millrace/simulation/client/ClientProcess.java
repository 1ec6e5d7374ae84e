package io.millrace.simulation.client;

import io.millrace.runtime.Clock;
import io.millrace.runtime.Connection;
import io.millrace.runtime.ConnectionHandler;
import io.millrace.runtime.Disk;
import io.millrace.runtime.Entropy;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Network;
import io.millrace.runtime.ReceiveBuffer;
import io.millrace.runtime.Timer;
import io.millrace.runtime.Workers;
import io.millrace.runtime.World;
import io.millrace.runtime.budget.Budgets;
import io.millrace.simulation.audit.EveryRequestAnswered;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A process of its own on the clients' machine: what lives in this world can be killed, and frozen
/// as by SIGSTOP, while the machine's other clients go on. Has one loop, and must be called on the
/// machine's first.
public final class ClientProcess implements World {

  private final World machine;
  private final ClientSoftware software;
  private final OwnLoop thread;
  private final Set<Connection> sockets = new LinkedHashSet<>();

  /// What happened while it was frozen.
  private final ArrayDeque<Runnable> missed = new ArrayDeque<>();

  private boolean frozen;
  private int interruptions;
  private boolean dead;

  public ClientProcess(World machine, ClientSoftware software) {
    this.machine = machine;
    this.thread = new OwnLoop(machine.loops().getFirst());
    this.software = software;
  }

  World machine() {
    return machine;
  }

  public ClientSoftware software() {
    return software;
  }

  /// Judged as those of the machine, but for what was open when it froze or woke up.
  EveryRequestAnswered.Conversation conversation(String client, String host) {
    return machine instanceof ClientMachine audited
        ? audited.answers().with(client, host, () -> interruptions)
        : ClientMachine.conversation(machine, client, host);
  }

  /// Ends it. What it has sent is on its way.
  public void kill() {
    dead = true;
    missed.clear();
    List.copyOf(sockets).forEach(Connection::close);
  }

  /// It does nothing for so long, and then first what it missed.
  public void freeze(long nanos) {
    frozen = true;
    interruptions++;
    thread.loop.schedule(nanos, this::wake);
  }

  private void wake() {
    frozen = false;
    interruptions++;
    while (!frozen && !missed.isEmpty()) {
      missed.remove().run();
    }
  }

  private void run(Runnable step) {
    if (dead) {
      return;
    }
    if (frozen) {
      missed.add(step);
    } else {
      step.run();
    }
  }

  @Override
  public Clock clock() {
    return machine.clock();
  }

  @Override
  public Entropy entropy() {
    return machine.entropy();
  }

  @Override
  public Budgets budgets() {
    return machine.budgets();
  }

  @Override
  public Disk disk() {
    return machine.disk();
  }

  @Override
  public Network network() {
    return new Sockets();
  }

  @Override
  public List<EventLoop> loops() {
    return List.of(thread);
  }

  @Override
  public EventLoop dedicatedLoop(String name) {
    return thread;
  }

  @Override
  public Workers workers() {
    return machine.workers();
  }

  private final class OwnLoop implements EventLoop {

    private final EventLoop loop;

    OwnLoop(EventLoop loop) {
      this.loop = loop;
    }

    @Override
    public String name() {
      return loop.name();
    }

    @Override
    public boolean inLoop() {
      return loop.inLoop();
    }

    @Override
    public void execute(Runnable step) {
      loop.execute(() -> run(step));
    }

    @Override
    public Timer schedule(long delayNanos, Runnable step) {
      return loop.schedule(delayNanos, () -> run(step));
    }
  }

  private final class Sockets implements Network {

    @Override
    public Acceptor listen(
        String host, int port, int backlog, Supplier<ConnectionHandler> handlers) {
      throw new UnsupportedOperationException("clients only connect");
    }

    @Override
    public void connect(
        EventLoop loop, String host, int port, int timeoutMs, ConnectionHandler handler) {
      machine.network().connect(thread.loop, host, port, timeoutMs, new Socket(handler));
    }
  }

  /// The kernel's side of a connection.
  private final class Socket implements ConnectionHandler {

    private final ConnectionHandler owner;
    private @Nullable Connection connection;

    Socket(ConnectionHandler owner) {
      this.owner = owner;
    }

    @Override
    public void onOpen(Connection opened) {
      connection = opened;
      if (dead) {
        opened.close();
      } else {
        sockets.add(opened);
        run(() -> owner.onOpen(opened));
      }
    }

    @Override
    public int onReceive(ReceiveBuffer in) {
      Connection from = Requests.present(connection);
      if (frozen) {
        from.setReading(false);
        missed.add(() -> from.setReading(true));
        return 0;
      }
      return owner.onReceive(in);
    }

    @Override
    public void onReceiveComplete() {
      run(owner::onReceiveComplete);
    }

    @Override
    public void onWritable() {
      run(owner::onWritable);
    }

    @Override
    public void onClose(@Nullable Throwable cause) {
      if (connection != null) {
        sockets.remove(connection);
      }
      run(() -> owner.onClose(cause));
    }
  }
}
