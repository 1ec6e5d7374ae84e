package io.millrace.server.certificate;

import io.millrace.admin.credential.CertificateStatus;
import io.millrace.admin.credential.CertificateStatus.Finding;
import io.millrace.admin.credential.CertificateStatus.Holder;
import io.millrace.admin.credential.CertificateStatus.InUse;
import io.millrace.metadata.identity.CertificateId;
import io.millrace.security.RenewableTls;
import io.millrace.security.certificate.CertificatePaths;
import io.millrace.security.certificate.Certificates;
import io.millrace.security.certificate.CrlFile;
import io.millrace.security.certificate.Revocations;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/// Finds the certificates that a node depends on, and their problems. Thread-safe.
///
/// @param betweenNodes the listeners to which other nodes connect
/// @param copied the revocations that links have copied
public record CertificateChecks(
    Collection<RenewableTls> listeners,
    Collection<RenewableTls> betweenNodes,
    @Nullable CrlFile crl,
    Supplier<Revocations> revocations,
    Supplier<Set<CertificateId>> copied) {
  private static final long NOTICE_MS = Duration.ofDays(30).toMillis();
  private static final int MAX_CLIENTS = 20;
  private static final int MAX_CHAINS = 200;

  private static final Comparator<X509Certificate> BY_EXPIRY =
      Comparator.comparing(X509Certificate::getNotAfter)
          .thenComparing(X509Certificate::getSerialNumber);

  /// The certificates that expire first among the connected clients, and one chain for each issuer.
  static final class Clients {
    private record Issuer(X500Principal name, List<X509Certificate> sent) {}

    final TreeSet<X509Certificate> first = new TreeSet<>(BY_EXPIRY);
    private final Map<Issuer, List<X509Certificate>> chains = new LinkedHashMap<>();

    synchronized void add(List<X509Certificate> chain) {
      if (chains.size() < MAX_CHAINS) {
        var issuer =
            new Issuer(chain.getFirst().getIssuerX500Principal(), chain.subList(1, chain.size()));
        chains.putIfAbsent(issuer, chain);
      }
      if (first.add(chain.getFirst()) && first.size() > MAX_CLIENTS) {
        first.removeLast();
      }
    }
  }

  /// The problems of the node's own certificates and files.
  public List<Finding> findings(long nowMs) {
    return status(new Clients(), nowMs).findings();
  }

  CertificateStatus status(Clients connected, long nowMs) {
    List<InUse> certificates = new ArrayList<>();
    Set<Finding> findings = new LinkedHashSet<>();
    Revocations revoked = revocations.get();
    inUse(connected)
        .forEach((certificate, holder) -> {
          certificates.add(
              new InUse(
                  holder,
                  certificate.getSubjectX500Principal().getName(),
                  Certificates.serial(certificate),
                  certificate.getIssuerX500Principal().getName(),
                  certificate.getNotAfter().toInstant().toEpochMilli()));
          expiry(certificate, holder, nowMs).ifPresent(findings::add);
        });
    for (RenewableTls tls : listeners) {
      tls.hostMismatch()
          .ifPresent(text ->
              findings.add(
                  new Finding(
                      betweenNodes.contains(tls), text, "Install this host's own certificate")));
      // An expired certificate has a finding of its own.
      Optional.of(tls.path())
          .filter(path -> !path.isEmpty() && path.stream().allMatch(Certificates::isCurrent))
          .flatMap(CertificatePaths::problem)
          .ifPresent(text ->
              findings.add(
                  new Finding(
                      false,
                      "clients may refuse the node's certificate: " + text,
                      "Install a certificate of another CA: see docs/operate/maintenance.md#replace-the-ca")));
      revoked
          .refusal(tls.chain())
          .ifPresent(text -> findings.add(new Finding(true, text, "Install a new certificate")));
      tls.path().stream()
          .filter(it -> copied.get().contains(CertificateId.of(it)))
          .forEach(it ->
              findings.add(
                  new Finding(
                      false,
                      Certificates.describe(it)
                          + " is revoked in a linked cluster, but still accepted here",
                      "Replace it, because this node depends on it")));
      // Such as a root, or a CA below a revoked one.
      revoked
          .refusal(tls.trusted().stream().filter(it -> !revoked.revokedCas().contains(it)).toList())
          .ifPresent(text ->
              findings.add(
                  new Finding(
                      false,
                      text + ", but the trust store still accepts that CA's certificates",
                      "Remove it from the trust store, as with millrace cert ca retire")));
      tls.refusal()
          .ifPresent(text ->
              findings.add(
                  new Finding(
                      false,
                      "the new TLS files are not in use: " + text,
                      "Correct them before the next restart")));
    }
    if (crl != null) {
      crl.problem(nowMs)
          .ifPresent(text ->
              findings.add(
                  new Finding(
                      false,
                      text,
                      "Install a current CRL. The entries that the node has read still apply")));
      listeners.stream()
          .flatMap(tls ->
              Revocations.of(Set.of(), crl.revoked(), tls.trusted()).refusal(tls.chain()).stream())
          .forEach(text ->
              findings.add(
                  new Finding(
                      false,
                      text + " by the CRL file",
                      "Install a new certificate: this node accepts its own, but others do not")));
    }
    return new CertificateStatus(certificates, List.copyOf(findings), revoked.ofCluster().size());
  }

  /// Omits the trusted CAs that nobody uses, and those that have been reissued.
  private Map<X509Certificate, Holder> inUse(Clients connected) {
    Map<X509Certificate, Holder> all = new LinkedHashMap<>();
    for (RenewableTls tls : listeners) {
      List<X509Certificate> own = tls.path();
      own.stream().limit(1).forEach(it -> all.put(it, Holder.NODE));
      own.forEach(it -> all.putIfAbsent(it, Holder.CA));
    }
    List<X509Certificate> trusted =
        listeners.stream().flatMap(it -> it.trusted().stream()).distinct().toList();
    for (List<X509Certificate> sent : connected.chains.values()) {
      new CertificatePaths(trusted, sent)
          .of(sent.getFirst()).stream().skip(1).forEach(it -> all.putIfAbsent(it, Holder.CA));
    }
    connected.first.forEach(client -> all.putIfAbsent(client, Holder.CLIENT));
    return all;
  }

  private Optional<Finding> expiry(X509Certificate certificate, Holder holder, long nowMs) {
    Instant end = certificate.getNotAfter().toInstant();
    long leftMs = end.toEpochMilli() - nowMs;
    if (leftMs > NOTICE_MS) {
      return Optional.empty();
    }
    String text =
        Certificates.describe(certificate) + (leftMs < 0 ? " expired at " : " expires at ") + end;
    return Optional.of(
        switch (holder) {
          case NODE ->
              new Finding(
                  leftMs < 0,
                  text,
                  "Run millrace cert renew, and install the new files. No restart is needed");
          case CA ->
              new Finding(
                  leftMs < 0 && hasIssuedOwn(certificate),
                  text + ", and is a CA",
                  "Replace the CA: see docs/operate/maintenance.md#replace-the-ca");
          case CLIENT ->
              new Finding(
                  false,
                  text + ", and is connected",
                  "Renew it, as with millrace cert create NAME --replace: it cannot reconnect after that time");
        });
  }

  /// Once such a CA has expired, clients with OpenSSL refuse this node. The JDK does too, unless
  /// the CA is in its trust store.
  private boolean hasIssuedOwn(X509Certificate ca) {
    return listeners.stream()
        .flatMap(tls -> tls.chain().stream().limit(1))
        .anyMatch(own -> Certificates.isIssuedBy(own, ca));
  }
}
