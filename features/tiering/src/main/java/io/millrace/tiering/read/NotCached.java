package io.millrace.tiering.read;

import io.millrace.log.tier.RemoteRead;

/// Ends a lookup that needs something which the cache does not have. Never leaves the package.
final class NotCached extends Exception {

  static final NotCached LOADING = new NotCached(RemoteRead.None.LOADING);
  static final NotCached UNAVAILABLE = new NotCached(RemoteRead.None.UNAVAILABLE);

  final RemoteRead.None answer;

  private NotCached(RemoteRead.None answer) {
    super(answer.name(), null, false, false);
    this.answer = answer;
  }
}
