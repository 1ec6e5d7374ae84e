package io.millrace.simulation.bucket;

/// What can happen to a request to the store.
public enum StoreFault {
  /// It takes longer than a fetch waits.
  SLOW,
  /// It has no effect and no answer.
  HANG,
  /// It fails without an effect.
  FAIL,
  /// The store asks for fewer requests, and refuses all but one at a time.
  THROTTLE,
  /// It has its effect, but fails or gets no answer.
  LOST_ANSWER,
  /// A listing shows what the store had some seconds ago.
  OLD_LISTING,
  /// The store keeps half of an upload, and may call that a success.
  HALF_UPLOAD,
  /// One bit flips in the range that is read.
  DAMAGED_RANGE,
  /// An upload arrives seconds later, when its broker may be deposed or dead.
  LATE_UPLOAD
}
