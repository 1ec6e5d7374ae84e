package io.millrace.acceptance.chaos;

import java.util.List;
import java.util.stream.IntStream;

/// The roles of the nodes 1 to `size`.
///
/// @param controllers how many of the first nodes are controllers
/// @param dedicated whether the controllers are not brokers
/// @param racks whether each broker has a rack of its own
public record Topology(int size, int controllers, boolean dedicated, boolean racks) {

  public List<Integer> nodes() {
    return IntStream.rangeClosed(1, size).boxed().toList();
  }

  public List<Integer> brokers() {
    return nodes().stream().filter(this::isBroker).toList();
  }

  public boolean isBroker(int node) {
    return !dedicated || node > controllers;
  }

  public boolean isController(int node) {
    return node <= controllers;
  }
}
