package io.millrace.network.quota;

import io.millrace.metadata.image.ImageListener;
import io.millrace.network.quota.Usage.Windows;
import io.millrace.runtime.Clock;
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

  /// Above that those that were not used lately are forgotten.
  static final int MANY = 10_000;

  /// Changes whenever connections have to ask anew.
  ///
  /// @param rules null where there are no quotas
  record Edition(@Nullable QuotaRules rules) {}

  private record Key(ClientQuotaType type, Map<String, String> sharedBy) {}

  private static final Edition NO_QUOTAS = new Edition(null);

  /// Between two questions whether a plug-in's own quotas have changed.
  private static final long ASKED_EVERY_MS = 1_000;

  private final Clock clock;
  private final Windows windows;
  private final Windows mutationWindows;

  /// Guarded by this.
  private final Map<Key, Usage> usages = new LinkedHashMap<>();

  /// Usages that open connections have created again since they were last dropped. These do not
  /// count towards [#MANY], or that many clients would cause one drop after another. Guarded by
  /// this.
  private int restored;

  private volatile Edition edition = NO_QUOTAS;
  private volatile @Nullable PluggedQuotas plugged;
  private volatile long askedMs;

  /// @param windows for bytes and time
  /// @param mutationWindows for partitions
  public ClientQuotas(Clock clock, Windows windows, Windows mutationWindows) {
    this.clock = clock;
    this.windows = windows;
    this.mutationWindows = mutationWindows;
  }

  /// With the windows that Kafka has by default.
  public static ClientQuotas usual(Clock clock) {
    return new ClientQuotas(clock, new Windows(11, 1), new Windows(11, 1));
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
      usages.clear();
      restored = 0;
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
    if (last.isFor(now, principal, clientId)) {
      return last;
    }
    boolean restores = last.isFor(principal, clientId);
    return new ClientShare(
        now,
        principal,
        clientId,
        usage(ClientQuotaType.PRODUCE, principal, clientId, restores),
        usage(ClientQuotaType.FETCH, principal, clientId, restores),
        usage(ClientQuotaType.REQUEST, principal, clientId, restores));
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
    return usage(type, principal, clientId, false);
  }

  private @Nullable Usage usage(
      ClientQuotaType type, KafkaPrincipal principal, @Nullable String clientId, boolean restores) {
    QuotaRules rules = edition.rules();
    QuotaRules.Quota quota =
        rules == null ? null : rules.of(type, principal, Objects.requireNonNullElse(clientId, ""));
    if (quota == null) {
      return null;
    }
    long nowMs = nowMs();
    synchronized (this) {
      Key key = new Key(type, quota.sharedBy());
      Usage usage = usages.get(key);
      if (usage == null) {
        if (restores) {
          restored++;
        } else {
          makeRoom(nowMs);
        }
        usage =
            new Usage(
                type,
                quota,
                type == ClientQuotaType.CONTROLLER_MUTATION ? mutationWindows : windows,
                nowMs);
        usages.put(key, usage);
      } else {
        usage.limit(quota.limit());
      }
      return usage;
    }
  }

  /// A client that calls itself by a new name each time must not fill the heap. Connections ask
  /// anew, so that no two count apart what they share.
  private void makeRoom(long nowMs) {
    if (usages.size() - restored < MANY) {
      return;
    }
    restored = 0;
    usages.values().removeIf(usage -> usage.isIdle(nowMs));
    if (usages.size() > MANY / 2) {
      usages.clear();
    }
    edition = new Edition(edition.rules());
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
