package io.millrace.network.quota;

import java.util.Objects;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// What counts for one client as long as the quotas stay as they are. Kept with its connection.
public final class ClientShare {

  /// Of a client without quotas.
  public static final ClientShare UNLIMITED =
      new ClientShare(null, KafkaPrincipal.ANONYMOUS, null, null, null, null);

  private final ClientQuotas.@Nullable Edition edition;
  private final KafkaPrincipal principal;
  private final @Nullable String clientId;
  private final @Nullable Usage produced;
  private final @Nullable Usage fetched;
  private final @Nullable Usage time;

  ClientShare(
      ClientQuotas.@Nullable Edition edition,
      KafkaPrincipal principal,
      @Nullable String clientId,
      @Nullable Usage produced,
      @Nullable Usage fetched,
      @Nullable Usage time) {
    this.edition = edition;
    this.principal = principal;
    this.clientId = clientId;
    this.produced = produced;
    this.fetched = fetched;
    this.time = time;
  }

  @SuppressWarnings("ReferenceEquality")
  boolean isFor(ClientQuotas.Edition now, KafkaPrincipal who, @Nullable String id) {
    return edition == now
        && principal == who
        && Objects.equals(clientId, id)
        && isCurrent(produced)
        && isCurrent(fetched)
        && isCurrent(time);
  }

  private static boolean isCurrent(@Nullable Usage usage) {
    return usage == null || !usage.isExpired();
  }

  /// Bytes of Produce requests. Null without a quota, as all of these.
  public @Nullable Usage produced() {
    return produced;
  }

  /// Bytes of records that were fetched.
  public @Nullable Usage fetched() {
    return fetched;
  }

  /// Time on this node's loops, in per cent of a second.
  public @Nullable Usage time() {
    return time;
  }
}
