package io.millrace.acceptance.harness;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.acceptance.harness.NodeInPlace.Software;
import java.util.List;

/// A single-node Millrace cluster for tests of links. Its address is known before it starts.
public final class LinkedNode implements AutoCloseable {

  public final NodeInPlace node = new NodeInPlace(1).with("link.sync.interval.ms", "200");

  public LinkedNode withRemote(String name, String bootstrap) {
    node.with("link.remote." + name + ".bootstrap.servers", bootstrap);
    return this;
  }

  /// Starts both, each with the other as its remote `peer`.
  public static void startPair(LinkedNode one, LinkedNode other) {
    one.withRemote("peer", other.node.bootstrap()).node.begin(Software.MILLRACE);
    other.withRemote("peer", one.node.bootstrap()).start();
    one.node.awaitAnswer();
  }

  public void start() {
    node.start(Software.MILLRACE);
  }

  public Clients clients() {
    return node.clients();
  }

  /// Runs a `millrace` command, whose words are separated by single spaces.
  public Program.Ended run(String command) {
    return Commands.run(List.of((command + " --timeout 60 -b " + node.bootstrap()).split(" ")));
  }

  /// Applies `millrace link CHANGE`, and returns its output.
  public String execute(String change) {
    return run("link " + change + " --execute").expectSuccess().out();
  }

  /// Mirrors a topic of `peer` through a link that has the topic's name.
  public void mirror(String topic) {
    execute("create " + topic + " --remote peer --topics " + topic);
  }

  public JsonNode json(String command) {
    return LocalCluster.parse(run(command + " --json").expectSuccess().out());
  }

  /// Repeats a command until its output contains `text`.
  public void awaitOutput(String command, String text) {
    Await.until(command + " prints " + text, () -> run(command), it -> it.out().contains(text));
  }

  @Override
  public void close() {
    node.close();
  }
}
