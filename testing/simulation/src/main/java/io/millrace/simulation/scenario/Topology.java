package io.millrace.simulation.scenario;

import java.util.List;

/// The clusters of a run and the links between them. Topics are created in `east`, and in an
/// active-active topology also in each other cluster.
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
  PREFIXED(2),
  /// `east` and `west` mirror each other through two plain links.
  TWO_WAY(2),
  /// Each cluster mirrors the two others, and follows their switches.
  MESH(3);

  public static final String ORIGIN = "east";
  public static final String WITNESS = "north";

  /// A link, with the initial roles of its clusters. In a mesh, the edges of one source share a
  /// link.
  public record Edge(String name, String source, String mirror) {
    Edge(String source, String mirror) {
      this(source + "-" + mirror, source, mirror);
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

  public boolean isActiveActive() {
    return this == TWO_WAY || this == MESH;
  }

  /// The clusters in which topics are created.
  public List<String> origins() {
    return isActiveActive() ? clusters() : List.of(ORIGIN);
  }

  /// The topics of the other origins are named `CLUSTER-TOPIC`.
  public String originOf(String topic) {
    return origins().stream().filter(it -> topic.startsWith(it + "-")).findFirst().orElse(ORIGIN);
  }

  /// The links that mirror the topics of one origin.
  public List<Edge> links(String origin) {
    return links().stream().filter(it -> !isActiveActive() || it.source.equals(origin)).toList();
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
      case TWO_WAY -> List.of(first, new Edge("west", ORIGIN));
      case MESH ->
          clusters().stream()
              .flatMap(source ->
                  clusters().stream()
                      .filter(it -> !it.equals(source))
                      .map(mirror -> new Edge(source + "-mesh", source, mirror)))
              .toList();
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
