package io.millrace.log.codec;

/// A batch cannot be opened. Its bytes are as its producer wrote them, so this is no fault of the
/// disk.
public final class UnreadableBatchException extends Exception {
  private static final long serialVersionUID = 1L;

  public enum Reason {
    /// The codec refuses the bytes, or the records contradict themselves.
    MALFORMED,
    /// More comes out of it, or is claimed in it, than [BatchLimits] allow.
    TOO_LARGE,
    /// More comes out of it than this reader takes; others may.
    LONG,
    /// The codec's native library is missing on this machine.
    NO_CODEC
  }

  private final Reason reason;

  public UnreadableBatchException(Reason reason, String message) {
    this(reason, message, null);
  }

  UnreadableBatchException(
      Reason reason, String message, @org.jspecify.annotations.Nullable Throwable cause) {
    // Without a stack trace: clients can cause thousands a second.
    super(message, cause, false, false);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }

  static UnreadableBatchException malformed(String message) {
    return new UnreadableBatchException(Reason.MALFORMED, message);
  }

  static UnreadableBatchException tooLarge(String message) {
    return new UnreadableBatchException(Reason.TOO_LARGE, message);
  }
}
