package io.millrace.runtime;

import org.jspecify.annotations.Nullable;

/// Decides what a thrown exception or error costs (decision 13).
///
/// A broken invariant puts the state of the whole node in doubt: the node ends, and its next start
/// recovers from the logs. Everything else costs the work that threw it: one request, one
/// connection, one compaction, one partition. Libraries answer bad input and a lack of means with
/// an [Error] (a stack that is too deep, an allocation that does not fit, a native library that is
/// missing), so the kind of a throwable says nothing about the state that this node owns.
public final class Faults {

  /// Longer chains of causes are made by nobody but a circle.
  private static final int MOST_CAUSES = 16;

  private Faults() {}

  /// Whether the node must end.
  public static boolean endsNode(Throwable thrown) {
    return violation(thrown) != null;
  }

  /// For the `catch` of whoever runs work for others. Returns where only that work is lost.
  ///
  /// @throws Invariant.Violation where the node must end
  public static void contain(Throwable thrown) {
    Invariant.Violation violation = violation(thrown);
    if (violation != null) {
      throw violation;
    }
  }

  /// The innermost cause, or `thrown` if it has none.
  public static Throwable rootCause(Throwable thrown) {
    Throwable root = thrown;
    for (int i = 0; i < MOST_CAUSES && root.getCause() instanceof Throwable cause; i++) {
      root = cause;
    }
    return root;
  }

  private static Invariant.@Nullable Violation violation(Throwable thrown) {
    Throwable cause = thrown;
    for (int i = 0; i < MOST_CAUSES && cause != null; i++) {
      if (cause instanceof Invariant.Violation violation) {
        return violation;
      }
      cause = cause.getCause();
    }
    return null;
  }
}
