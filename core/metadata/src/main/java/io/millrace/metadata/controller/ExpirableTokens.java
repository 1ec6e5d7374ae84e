package io.millrace.metadata.controller;

import io.millrace.runtime.Clock;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.TokenInformation;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;

/// The controller's token cache. Kafka's controller lists it only to remove expired tokens, so the
/// list is empty while the clock is in doubt.
final class ExpirableTokens extends DelegationTokenCache {
  private final Clock clock;

  ExpirableTokens(Clock clock) {
    super(ScramMechanism.mechanismNames());
    this.clock = clock;
  }

  @Override
  public Collection<TokenInformation> tokens() {
    return clock.expiryMs() == Clock.UNVERIFIED ? List.of() : super.tokens();
  }
}
