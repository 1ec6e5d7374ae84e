package io.millrace.network.quota;

import io.millrace.metadata.image.ImageListener;
import io.millrace.network.quota.Usage.Windows;
import io.millrace.runtime.Application;
import io.millrace.runtime.Clock;
import io.millrace.runtime.budget.Budget;
import io.millrace.runtime.budget.Charge;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.jspecify.annotations.Nullable;

/// The quotas of one node's clients, and what they have used of them. Follows the cluster's
/// metadata on the loop `metadata`; any thread may ask.
public final class ClientQuotas implements ImageListener {

  /// The estimated heap of one usage, without its client id.
  private static final int USAGE_BYTES = 1_000;

  /// Idle usages are kept until all take this much.
  private static final int EXPIRY_FROM_BYTES = 1 << 20;

  private static final int EXPIRY_INTERVAL_MS = 100;
  private static final int EXPIRY_CANDIDATES = 500;

  /// Changes whenever connections have to ask anew.
  ///
  /// @param rules null where there are no quotas
  record Edition(@Nullable QuotaRules rules) {}

  private record Key(ClientQuotaType type, Map<String, String> sharedBy) {}

  private static final Edition NO_QUOTAS = new Edition(null);

  /// Between two questions whether a plug-in's own quotas have changed.
  private static final long ASKED_EVERY_MS = 1_000;

  private final Clock clock;
  private final Budget budget;
  private final Windows windows;
  private final Windows mutationWindows;

  /// The next candidate for expiry comes first. Guarded by this.
  private final LinkedHashMap<Key, Usage> usages = new LinkedHashMap<>();

  private volatile long expiredMs;

  private volatile Edition edition = NO_QUOTAS;
  private volatile @Nullable PluggedQuotas plugged;
  private volatile long askedMs;

  /// @param windows for bytes and time
  /// @param mutationWindows for partitions
  public ClientQuotas(Clock clock, Budget budget, Windows windows, Windows mutationWindows) {
    this.clock = clock;
    this.budget = budget;
    this.expiredMs = nowMs();
    this.windows = windows;
    this.mutationWindows = mutationWindows;
  }

  /// With the windows that Kafka has by default.
  public static ClientQuotas usual(Clock clock) {
    return new ClientQuotas(
        clock,
        new Budget("quotas", Budget.BYTES, 64 << 20),
        new Windows(11, 1),
        new Windows(11, 1));
  }

  /// Has a class decide in place of Kafka's order. Before the first image.
  public void plug(PluggedQuotas deciding) {
    plugged = deciding;
    change(deciding);
  }

  /// Closes the plug-in, if there is one.
  public void close() {
    Utils.closeQuietly(plugged, "quota callback");
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    PluggedQuotas deciding = plugged;
    if (deciding != null) {
      if (deciding.follow(delta, image)) {
        change(deciding);
      }
    } else if (delta.clientQuotasDelta() != null) {
      ConfiguredQuotas configured = new ConfiguredQuotas(image.clientQuotas());
      change(configured.isEmpty() ? null : configured);
    }
  }

  private synchronized void change(@Nullable QuotaRules rules) {
    if (rules == null) {
      usages.values().forEach(Usage::expire);
      usages.clear();
    }
    edition = rules == null ? NO_QUOTAS : new Edition(rules);
  }

  /// What counts for a client from now on.
  ///
  /// @param last what counted for the connection's client before, returned again where nothing has
  ///   changed
  public ClientShare share(KafkaPrincipal principal, @Nullable String clientId, ClientShare last) {
    Edition now = edition;
    if (now == NO_QUOTAS) {
      return ClientShare.UNLIMITED;
    }
    if (now.rules() instanceof PluggedQuotas deciding) {
      now = renewed(deciding, now);
    }
    if (budget.used() > EXPIRY_FROM_BYTES && nowMs() - expiredMs >= EXPIRY_INTERVAL_MS) {
      expireIdle();
    }
    if (last.isFor(now, principal, clientId)) {
      return last;
    }

    return new ClientShare(
        now,
        principal,
        clientId,
        usage(ClientQuotaType.PRODUCE, principal, clientId),
        usage(ClientQuotaType.FETCH, principal, clientId),
        usage(ClientQuotaType.REQUEST, principal, clientId));
  }

  private Edition renewed(PluggedQuotas deciding, Edition now) {
    long nowMs = nowMs();
    if (nowMs - askedMs >= ASKED_EVERY_MS) {
      askedMs = nowMs;
      if (deciding.isReset()) {
        change(deciding);
        return edition;
      }
    }
    return now;
  }

  /// What a client and those who share its quota have used of it; null where it has none.
  public @Nullable Usage usage(
      ClientQuotaType type, KafkaPrincipal principal, @Nullable String clientId) {

    QuotaRules rules = edition.rules();
    QuotaRules.Quota quota =
        rules == null ? null : rules.of(type, principal, Objects.requireNonNullElse(clientId, ""));
    if (quota == null) {
      return null;
    }
    synchronized (this) {
      Usage usage = usages.get(new Key(type, quota.sharedBy()));
      if (usage == null) {
        return create(type, quota, principal, Objects.requireNonNullElse(clientId, ""));
      }
      usage.limit(quota.limit());
      return usage;
    }
  }

  /// Clients that the budget refuses share one usage with the others of their application that have
  /// the same limit.
  private Usage create(
      ClientQuotaType type, QuotaRules.Quota quota, KafkaPrincipal principal, String clientId) {
    Charge charge = budget.open(Application.of(principal.toString(), clientId));
    Key key = new Key(type, quota.sharedBy());
    if (!charge.tryAdd(USAGE_BYTES + clientId.length())) {
      key = new Key(type, Map.of(charge.owner(), Double.toString(quota.limit())));
      if (usages.get(key) instanceof Usage shared) {
        charge.close();
        return shared;
      }
      charge.add(USAGE_BYTES + clientId.length());
    }
    Windows used = type == ClientQuotaType.CONTROLLER_MUTATION ? mutationWindows : windows;
    var usage = new Usage(type, quota, used, nowMs(), charge);
    usages.put(key, usage);
    return usage;
  }

  private synchronized void expireIdle() {
    expiredMs = nowMs();
    for (int left = Math.min(EXPIRY_CANDIDATES, usages.size()); left > 0; left--) {
      Map.Entry<Key, Usage> candidate = usages.pollFirstEntry();
      if (candidate.getValue().isIdle(expiredMs)) {
        candidate.getValue().expire();
      } else {
        usages.put(candidate.getKey(), candidate.getValue());
      }
    }
  }

  /// Milliseconds on the clock by which usage is counted.
  public long nowMs() {
    return clock.nanos() / 1_000_000;
  }

  /// The same clock, for how long something took.
  public long nanos() {
    return clock.nanos();
  }

  /// All that is counted now.
  public synchronized List<Usage.Reading> read() {
    long nowMs = nowMs();
    return usages.values().stream().map(usage -> usage.read(nowMs)).toList();
  }
}
