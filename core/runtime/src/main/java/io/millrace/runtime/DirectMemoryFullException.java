package io.millrace.runtime;

/// No direct memory is left for a connection's buffer. An exception and no `Error`, because it
/// costs one connection and leaves no state half changed.
public final class DirectMemoryFullException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public DirectMemoryFullException(int bytes, Throwable cause) {
    super(
        "no direct memory left for a buffer of "
            + bytes
            + " bytes; -XX:MaxDirectMemorySize (MILLRACE_OPTS) sets how much there is",
        cause);
  }
}
