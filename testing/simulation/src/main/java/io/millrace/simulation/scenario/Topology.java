package io.millrace.simulation.scenario;

import java.util.List;

/// The clusters of a run and the links between them. Topics are created in `east`.
public enum Topology {
  SINGLE(1),
  /// `west` mirrors `east`.
  PAIR(2),
  /// A pair with `north` as the witness of its lease.
  LEASE(3),
  /// `west` mirrors `east`, and `north` mirrors `west`.
  CHAIN(3),
  /// `west` and `north` both mirror `east`.
  MIRRORS(3),
  /// `west` mirrors `east` under the prefix `east.`.
  PREFIXED(2);

  public static final String ORIGIN = "east";
  public static final String WITNESS = "north";

  /// A link, with the initial roles of its clusters.
  public record Edge(String source, String mirror) {
    public String name() {
      return source + "-" + mirror;
    }

    public String peerOf(String cluster) {
      return cluster.equals(source) ? mirror : source;
    }
  }

  private final int size;

  Topology(int size) {
    this.size = size;
  }

  public List<String> clusters() {
    return List.of(ORIGIN, "west", "north").subList(0, size);
  }

  /// All clusters except a witness.
  public List<String> dataClusters() {
    return (this == LEASE ? PAIR : this).clusters();
  }

  /// The name of a shared topic, or of its side topic, in that cluster.
  public String localName(String cluster, String topic) {
    return this == PREFIXED && !cluster.equals(ORIGIN) && !topic.startsWith("__")
        ? ORIGIN + "." + topic
        : topic;
  }

  /// The inverse of [#localName].
  public static String sharedName(String topic) {
    return topic.startsWith(ORIGIN + ".") ? topic.substring(ORIGIN.length() + 1) : topic;
  }

  public List<Edge> links() {
    Edge first = new Edge(ORIGIN, "west");
    return switch (this) {
      case SINGLE -> List.of();
      case PAIR, LEASE, PREFIXED -> List.of(first);
      case CHAIN -> List.of(first, new Edge("west", "north"));
      case MIRRORS -> List.of(first, new Edge(ORIGIN, "north"));
    };
  }

  public Edge link(String name) {
    return links().stream()
        .filter(link -> link.name().equals(name))
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException("this topology has no link '" + name + "'"));
  }
}
