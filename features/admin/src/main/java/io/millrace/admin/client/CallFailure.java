package io.millrace.admin.client;

/// Why a call is refused: an HTTP status, and words for the person at the browser.
public final class CallFailure extends Exception {

  private static final long serialVersionUID = 1;

  private final int status;

  public CallFailure(int status, String message) {
    super(message);
    this.status = status;
  }

  public static CallFailure badRequest(String message) {
    return new CallFailure(400, message);
  }

  /// Also for what may not be seen: nobody learns that it exists.
  public static CallFailure notFound(String what) {
    return new CallFailure(404, what + " does not exist, or you may not see it");
  }

  public static CallFailure forbidden(String missingRight) {
    return new CallFailure(403, "You need the permission " + missingRight);
  }

  /// Where the result would look whole without that partition.
  public static CallFailure unanswered(String topic, int partition) {
    return new CallFailure(
        503, "The leader of partition " + partition + " of " + topic + " does not respond");
  }

  public int status() {
    return status;
  }
}
