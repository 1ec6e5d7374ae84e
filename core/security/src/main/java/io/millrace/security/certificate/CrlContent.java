package io.millrace.security.certificate;

import io.millrace.metadata.identity.CertificateId;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.cert.CRLReason;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import javax.security.auth.x500.X500Principal;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// What some revocation lists say together, by RFC 5280, sections 5.2.3 and 5.2.4: for each scope,
/// the latest complete list, changed by the latest delta that follows it.
///
/// @param nextUpdateMs when the first of them becomes outdated
/// @param gap why a certificate that is not listed may be revoked nevertheless
record CrlContent(Set<CertificateId> revoked, long nextUpdateMs, @Nullable String gap) {
  static final CrlContent EMPTY = new CrlContent(Set.of(), Long.MAX_VALUE, null);

  private static final String NUMBER = "2.5.29.20";
  private static final String DELTA_INDICATOR = "2.5.29.27";
  private static final String DISTRIBUTION_POINT = "2.5.29.28";
  private static final String KEY_IDENTIFIER = "2.5.29.35";
  private static final String ISSUER_NAME = "2.5.29.18";
  private static final List<String> KNOWN_EXTENSIONS =
      List.of(NUMBER, DELTA_INDICATOR, DISTRIBUTION_POINT, KEY_IDENTIFIER, ISSUER_NAME);

  /// Lists of one scope share a sequence of numbers.
  private record Scope(X500Principal issuer, String key, String distributionPoint) {
    static Scope of(X509CRL list) {
      return new Scope(
          list.getIssuerX500Principal(), hex(list, KEY_IDENTIFIER), hex(list, DISTRIBUTION_POINT));
    }

    private static String hex(X509CRL list, String extension) {
      return list.getExtensionValue(extension) instanceof byte[] value
          ? HexFormat.of().formatHex(value)
          : "";
    }
  }

  static CrlContent of(List<X509CRL> lists) {
    Map<Scope, List<X509CRL>> scopes = new LinkedHashMap<>();
    lists.forEach(it -> scopes.computeIfAbsent(Scope.of(it), _ -> new ArrayList<>()).add(it));
    return scopes.values().stream().map(CrlContent::ofScope).reduce(CrlContent::and).orElse(EMPTY);
  }

  CrlContent and(CrlContent other) {
    Set<CertificateId> both = new HashSet<>(revoked);
    both.addAll(other.revoked);
    return new CrlContent(
        both, Math.min(nextUpdateMs, other.nextUpdateMs), gap != null ? gap : other.gap);
  }

  private static CrlContent ofScope(List<X509CRL> lists) {
    BigInteger latest =
        lists.stream()
            .filter(it -> !isDelta(it))
            .map(it -> number(it, NUMBER))
            .max(Comparator.naturalOrder())
            .orElse(BigInteger.ONE.negate());
    // Lists without a number cannot be ordered, so all of them count.
    List<X509CRL> used =
        new ArrayList<>(
            lists.stream()
                .filter(it -> !isDelta(it) && number(it, NUMBER).equals(latest))
                .toList());
    List<X509CRL> deltas =
        lists.stream()
            .filter(it -> isDelta(it) && number(it, NUMBER).compareTo(latest) > 0)
            .sorted(Comparator.comparing(it -> number(it, NUMBER)))
            .toList();
    String issuer = lists.getFirst().getIssuerX500Principal().getName();
    String gap = null;
    if (!deltas.isEmpty() && number(deltas.getLast(), DELTA_INDICATOR).compareTo(latest) > 0) {
      gap =
          "its delta CRL of %s needs the complete CRL number %s, or a later one"
              .formatted(issuer, number(deltas.getLast(), DELTA_INDICATOR));
      used.addAll(deltas);
    } else if (!deltas.isEmpty()) {
      used.add(deltas.getLast());
    }
    Set<String> unknown = new TreeSet<>();
    used.forEach(
        it -> unknown.addAll(Objects.requireNonNullElse(it.getCriticalExtensionOIDs(), Set.of())));
    KNOWN_EXTENSIONS.forEach(unknown::remove);
    if (!unknown.isEmpty()) {
      gap = "its CRL of %s has the unknown critical extensions %s".formatted(issuer, unknown);
    }
    Set<CertificateId> revoked = new HashSet<>();
    for (X509CRL list : used) {
      apply(list, revoked, gap == null && isDelta(list));
    }
    List<X509CRL> dated = deltas.isEmpty() ? used : List.of(deltas.getLast());
    return new CrlContent(
        revoked, Collections.min(dated.stream().map(CrlContent::nextUpdateMs).toList()), gap);
  }

  /// @param releases whether `removeFromCRL` has an effect
  private static void apply(X509CRL list, Set<CertificateId> revoked, boolean releases) {
    // All entries share one string.
    String issuer = CertificateId.of(BigInteger.ZERO, list.getIssuerX500Principal()).issuer();
    for (X509CRLEntry entry :
        Objects.requireNonNullElse(list.getRevokedCertificates(), Set.<X509CRLEntry>of())) {
      CertificateId id =
          entry.getCertificateIssuer() instanceof X500Principal other
              ? CertificateId.of(entry.getSerialNumber(), other)
              : new CertificateId(CertificateId.format(entry.getSerialNumber()), issuer);
      if (entry.getRevocationReason() != CRLReason.REMOVE_FROM_CRL) {
        revoked.add(id);
      } else if (releases) {
        revoked.remove(id);
      }
    }
  }

  private static boolean isDelta(X509CRL list) {
    return list.getExtensionValue(DELTA_INDICATOR) != null;
  }

  /// Zero without that extension.
  private static BigInteger number(X509CRL list, String extension) {
    return list.getExtensionValue(extension) instanceof byte[] value
        ? new BigInteger(1, Utils.toArray(Der.content(Der.content(ByteBuffer.wrap(value)))))
        : BigInteger.ZERO;
  }

  private static long nextUpdateMs(X509CRL list) {
    return list.getNextUpdate() == null
        ? Long.MAX_VALUE
        : list.getNextUpdate().toInstant().toEpochMilli();
  }
}
