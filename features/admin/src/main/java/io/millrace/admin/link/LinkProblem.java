package io.millrace.admin.link;

import java.util.List;
import java.util.stream.Stream;

/// An error of a link that needs attention. Programs decide by its kind, since a user may not be
/// allowed to see its text.
public record LinkProblem(Kind kind, String text) {
  public enum Kind {
    TWO_PRIMARIES,
    /// A two-way link has copied offsets with which groups can skip records.
    CAN_SKIP,
    /// The workers of a mesh disagree with its list of workers.
    WORKERS,
    OTHER
  }

  public static LinkProblem twoPrimaries(String detail) {
    return new LinkProblem(Kind.TWO_PRIMARIES, LinkStatus.TWO_PRIMARIES + " " + detail);
  }

  public static LinkProblem canSkip(String detail) {
    return new LinkProblem(Kind.CAN_SKIP, LinkStatus.CAN_SKIP + " " + detail);
  }

  public static LinkProblem other(String text) {
    return new LinkProblem(Kind.OTHER, text);
  }

  /// Decodes a problem that has travelled as text, in the error response of another cluster.
  public static LinkProblem parse(String text) {
    if (text.contains(LinkStatus.TWO_PRIMARIES)) {
      return new LinkProblem(Kind.TWO_PRIMARIES, text);
    }
    return new LinkProblem(text.contains(LinkStatus.CAN_SKIP) ? Kind.CAN_SKIP : Kind.OTHER, text);
  }

  public static List<Kind> kinds(Stream<LinkProblem> problems) {
    return problems.map(LinkProblem::kind).distinct().sorted().toList();
  }

  public static List<String> texts(List<LinkProblem> problems) {
    return problems.stream().map(LinkProblem::text).toList();
  }
}
