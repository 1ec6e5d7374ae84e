package io.millrace.acceptance.chaos;

import java.util.List;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;

/// What may happen to a node. Each says whom it strikes and how it begins; cuts end by
/// [Wires#heal()], and [#end] puts a process right.
enum Fault {
  LEADER_KILLED(
      Victim.LEADER,
      (cluster, node, _) -> cluster.node(node).kill(),
      (cluster, node) -> cluster.node(node).start()),
  CONTROLLER_KILLED(
      Victim.CONTROLLER,
      (cluster, node, _) -> cluster.node(node).kill(),
      (cluster, node) -> cluster.node(node).start()),
  ALL_KILLED(
      Victim.ANY,
      (cluster, _, _) -> cluster.nodes().forEach(ClusterNode::kill),
      (cluster, _) -> cluster.nodes().forEach(ClusterNode::start)),
  LEADER_FROZEN(
      Victim.LEADER,
      (cluster, node, _) -> cluster.node(node).freeze(),
      (cluster, node) -> cluster.node(node).thaw()),
  CONTROLLER_FROZEN(
      Victim.CONTROLLER,
      (cluster, node, _) -> cluster.node(node).freeze(),
      (cluster, node) -> cluster.node(node).thaw()),
  RESTARTED(
      Victim.ANY,
      (cluster, node, _) -> {
        cluster.node(node).stop();
        cluster.node(node).start();
      }),
  /// No other node, but all clients reach it.
  ALONE(
      Victim.LEADER,
      (cluster, node, _) -> {
        others(node)
            .forEach(each -> {
              cutBothWays(cluster.wires(), node, each, Plane.BROKER);
              cutBothWays(cluster.wires(), node, each, Plane.CONTROLLER);
            });
      }),
  /// Nobody reaches it.
  ENTIRELY_ALONE(
      Victim.LEADER,
      (cluster, node, other) -> {
        ALONE.begin(cluster, node, other);
        cutBothWays(cluster.wires(), node, Wires.CLIENTS, Plane.CLIENT);
      }),
  /// It still sends heartbeats.
  LEADER_CUT_FROM_FOLLOWERS(
      Victim.LEADER,
      (cluster, node, _) ->
          others(node).forEach(each -> cutBothWays(cluster.wires(), node, each, Plane.BROKER))),
  /// Its followers still fetch.
  LEADER_CUT_FROM_CONTROLLERS(
      Victim.LEADER,
      (cluster, node, _) ->
          others(node).forEach(each -> cutBothWays(cluster.wires(), node, each, Plane.CONTROLLER))),
  /// The active controller loses the majority; its broker goes on.
  CONTROLLER_IN_A_MINORITY(Victim.CONTROLLER, LEADER_CUT_FROM_CONTROLLERS::begin),
  /// Nothing that other nodes send arrives.
  DEAF(
      Victim.ANY,
      (cluster, node, _) -> others(node).forEach(each -> cutOneWay(cluster.wires(), each, node))),
  /// Nothing that it sends to other nodes arrives.
  MUTE(
      Victim.LEADER,
      (cluster, node, _) -> others(node).forEach(each -> cutOneWay(cluster.wires(), node, each))),
  /// The active controller can no longer tell anybody anything.
  CONTROLLER_MUTE(Victim.CONTROLLER, MUTE::begin),
  /// Two nodes do not reach each other, and both reach the third.
  BRIDGED(
      Victim.LEADER,
      (cluster, node, other) -> {
        cutOneWay(cluster.wires(), node, other);
        cutOneWay(cluster.wires(), other, node);
      }),
  /// One of two nodes does not reach the other.
  ONE_WAY(Victim.LEADER, (cluster, node, other) -> cutOneWay(cluster.wires(), node, other)),
  /// All connections of two nodes end.
  RESET(Victim.LEADER, (cluster, node, other) -> cluster.wires().reset(node, other)),
  /// What two nodes send each other takes its time.
  SLOW(
      Victim.LEADER,
      (cluster, node, other) -> {
        cluster.wires().delay(node, other, Fault.SLOW_MS);
        cluster.wires().delay(other, node, Fault.SLOW_MS);
      });

  /// Whom a fault strikes.
  enum Victim {
    /// Who leads a partition of the load.
    LEADER,
    /// The active controller.
    CONTROLLER,
    /// Any node.
    ANY
  }

  private static final int SLOW_MS = 150;

  private interface Begin {
    void run(Cluster cluster, int node, int other);
  }

  private final Victim victim;
  private final Begin begin;
  private final ObjIntConsumer<Cluster> end;

  Fault(Victim victim, Begin begin) {
    this(victim, begin, (_, _) -> {});
  }

  Fault(Victim victim, Begin begin, ObjIntConsumer<Cluster> end) {
    this.victim = victim;
    this.begin = begin;
    this.end = end;
  }

  Victim victim() {
    return victim;
  }

  /// @param other another node
  void begin(Cluster cluster, int node, int other) {
    begin.run(cluster, node, other);
  }

  /// Puts the processes right; the wires are healed by others.
  void end(Cluster cluster, int node) {
    end.accept(cluster, node);
  }

  private static List<Integer> others(int node) {
    return IntStream.rangeClosed(1, Cluster.NODES).filter(each -> each != node).boxed().toList();
  }

  private static void cutOneWay(Wires wires, int from, int to) {
    wires.cut(from, to, Plane.BROKER);
    wires.cut(from, to, Plane.CONTROLLER);
  }

  private static void cutBothWays(Wires wires, int one, int other, Plane plane) {
    wires.cut(one, other, plane);
    wires.cut(other, one, plane);
  }
}
