package io.millrace.security.certificate;

import static io.millrace.security.certificate.Certificates.isCa;
import static io.millrace.security.certificate.Certificates.isIssuedBy;
import static io.millrace.security.certificate.Certificates.isSameCa;
import static io.millrace.security.certificate.Certificates.isSelfSigned;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXParameters;
import java.security.cert.PKIXReason;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/// Builds and validates certification paths (RFC 5280, section 6) with the JDK. A path begins with
/// its subject, and each further certificate has issued the one before.
///
/// A company's CA often has several certificates for its key: renewed, expired or cross-signed. No
/// result depends on their order.
///
/// The JDK ignores the dates and constraints of a trust anchor, and OpenSSL does not. A path is
/// therefore built up to a root if there is one, and its last certificate is checked too.
///
/// @param trusted the certificates with which a path may end
/// @param others further certificates that it may contain, such as those that a peer has sent
public record CertificatePaths(
    Collection<X509Certificate> trusted, Collection<X509Certificate> others) {

  private static final String NAME_CONSTRAINTS = "2.5.29.30";
  private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";

  /// The best comes last.
  private static final Comparator<List<X509Certificate>> QUALITY =
      Comparator.comparing(
              (List<X509Certificate> path) -> path.stream().allMatch(Certificates::isCurrent))
          .thenComparing(path -> isSelfSigned(path.getLast()))
          .thenComparing(path ->
              path.stream().map(CertificatePaths::end).min(Instant::compareTo).orElseThrow())
          .thenComparing(path -> -path.size())
          .thenComparing(path -> end(path.getFirst()))
          .thenComparing(path -> path.stream().map(Certificates::serial).toList().toString());

  public static CertificatePaths among(Collection<X509Certificate> certificates) {
    return new CertificatePaths(certificates, List.of());
  }

  /// The certificates that have issued none of the others, without CAs unless all are. A file with
  /// a key's certificate and its issuers has exactly one.
  public static List<X509Certificate> leaves(Collection<X509Certificate> all) {
    List<X509Certificate> ends =
        all.stream()
            .distinct()
            .filter(end -> all.stream().noneMatch(it -> !isSameCa(it, end) && isIssuedBy(it, end)))
            .toList();
    return ends.stream().allMatch(Certificates::isCa)
        ? ends
        : ends.stream().filter(it -> !isCa(it)).toList();
  }

  /// The valid path that lasts longest. Without a valid one, the path that shows the fault.
  public List<X509Certificate> of(X509Certificate subject) {
    List<X509Certificate> related = withIssuers(subject);
    List<X509Certificate> anchors = related.stream().filter(trusted::contains).toList();
    return anchors.stream()
        .filter(top -> isSelfSigned(top) || anchors.stream().noneMatch(it -> isIssuedBy(top, it)))
        .filter(Certificates::isCurrent)
        .flatMap(top ->
            related.stream()
                .map(CertificatePaths::end)
                .distinct()
                .sorted(Comparator.reverseOrder())
                .flatMap(until -> build(subject, top, related, until).stream())
                .limit(1))
        .max(QUALITY)
        .orElseGet(() -> followSignatures(subject, related));
  }

  /// The best path of any of these certificates.
  public List<X509Certificate> ofAny(Collection<X509Certificate> subjects) {
    return subjects.stream().map(this::of).max(QUALITY).orElseThrow();
  }

  /// The certificate, and those on any of its paths, valid or not.
  public List<X509Certificate> withIssuers(X509Certificate subject) {
    List<X509Certificate> found = new ArrayList<>(List.of(subject));
    for (int i = 0; i < found.size(); i++) {
      X509Certificate issued = found.get(i);
      if (!isSelfSigned(issued)) {
        found.addAll(
            Stream.concat(trusted.stream(), others.stream())
                .filter(it -> !found.contains(it) && isIssuedBy(issued, it))
                .distinct()
                .toList());
      }
    }
    return found;
  }

  /// The JDK returns the first valid path, so it is given only the issuers that last `until`.
  private static Optional<List<X509Certificate>> build(
      X509Certificate subject, X509Certificate top, List<X509Certificate> related, Instant until) {
    if (subject.equals(top)) {
      return Optional.of(List.of(top));
    }
    try {
      List<X509Certificate> lasting =
          related.stream().filter(it -> it.equals(subject) || !end(it).isBefore(until)).toList();
      List<X509Certificate> copies = forJdk(lasting);
      var target = new X509CertSelector();
      target.setCertificate(copies.getFirst());
      var parameters = new PKIXBuilderParameters(Set.of(new TrustAnchor(top, null)), target);
      parameters.setRevocationEnabled(false);
      parameters.setPolicyQualifiersRejected(false);
      parameters.setMaxPathLength(-1);
      parameters.addCertStore(
          CertStore.getInstance("Collection", new CollectionCertStoreParameters(copies)));
      var path = CertPathBuilder.getInstance("PKIX").build(parameters).getCertPath();
      return Optional.of(
          Stream.concat(
                  path.getCertificates().stream()
                      .map(it -> lasting.get(copies.indexOf((X509Certificate) it))),
                  Stream.of(top))
              .toList());
    } catch (GeneralSecurityException _) {
      return Optional.empty();
    }
  }

  private List<X509Certificate> followSignatures(
      X509Certificate subject, List<X509Certificate> related) {
    List<X509Certificate> path = new ArrayList<>();
    Optional<X509Certificate> next = Optional.of(subject);
    while (next.isPresent()) {
      X509Certificate last = next.get();
      path.add(last);
      next =
          related.stream()
              .filter(it -> !isSelfSigned(last) && !path.contains(it) && isIssuedBy(last, it))
              .max(
                  Comparator.comparing((X509Certificate it) -> trusted.contains(it))
                      .thenComparing(it -> List.of(it), QUALITY));
    }
    return path;
  }

  /// Why clients that trust the end of a server's path refuse it.
  public static Optional<String> problem(List<X509Certificate> path) {
    X509Certificate server = path.getFirst();
    return path.stream()
        .flatMap(it -> Certificates.invalidDates(it).stream())
        .findFirst()
        .or(() ->
            problem(
                path.subList(1, path.size()),
                server.getSubjectX500Principal(),
                Certificates.hosts(server)))
        .or(() -> validate(path));
  }

  /// Why clients would refuse a server's certificate from the first of these CAs, whatever the
  /// date.
  public static Optional<String> problem(
      List<X509Certificate> cas, X500Principal subject, Collection<String> hosts) {
    int below = 0;
    for (X509Certificate ca : cas) {
      if (refusal(ca, below, subject, hosts).orElse(null) instanceof String reason) {
        return Optional.of("the CA " + ca.getSubjectX500Principal().getName() + " " + reason);
      }
      below += ca.getSubjectX500Principal().equals(ca.getIssuerX500Principal()) ? 0 : 1;
    }
    return Optional.empty();
  }

  /// @param below the number of CAs between this one and the server
  private static Optional<String> refusal(
      X509Certificate ca, int below, X500Principal subject, Collection<String> hosts) {
    if (!Certificates.maySign(ca)) {
      return Optional.of("may not sign certificates");
    }
    if (ca.getVersion() >= 3 && ca.getBasicConstraints() < below) {
      return Optional.of("limits the number of CAs below it to " + ca.getBasicConstraints());
    }
    if (!matches(ca, it -> it.setExtendedKeyUsage(Set.of(SERVER_AUTH)))) {
      return Optional.of("lacks the extended key usage serverAuth");
    }
    Stream<String> excluded =
        hosts.stream()
            .filter(host ->
                !matches(
                    ca,
                    it ->
                        it.addPathToName(
                            Certificates.isAddress(host)
                                ? Certificates.IP_ADDRESS
                                : Certificates.DNS_NAME,
                            host.replace("*", "any"))));
    return excluded
        .findFirst()
        .or(() ->
            Optional.of(subject.getName())
                .filter(_ ->
                    !matches(
                        ca,
                        it -> it.addPathToName(Certificates.DIRECTORY_NAME, subject.getEncoded()))))
        .map(name -> "has name constraints that exclude " + name);
  }

  private interface Criterion {
    void addTo(X509CertSelector selector) throws IOException;
  }

  private static boolean matches(X509Certificate ca, Criterion criterion) {
    var selector = new X509CertSelector();
    try {
      criterion.addTo(selector);
    } catch (IOException _) {
      return true; // The JDK cannot parse the name, such as one with an underscore.
    }
    return selector.match(ca);
  }

  /// Ignores names, because the JDK, unlike OpenSSL, takes any common name for a host name.
  private static Optional<String> validate(List<X509Certificate> path) {
    try {
      var parameters = new PKIXParameters(Set.of(new TrustAnchor(path.getLast(), null)));
      parameters.setRevocationEnabled(false);
      parameters.setPolicyQualifiersRejected(false);
      var issued =
          CertificateFactory.getInstance("X.509")
              .generateCertPath(forJdk(path.subList(0, path.size() - 1)));
      CertPathValidator.getInstance("PKIX").validate(issued, parameters);
      return Optional.empty();
    } catch (GeneralSecurityException e) {
      return e instanceof CertPathValidatorException invalid
              && invalid.getReason().equals(PKIXReason.INVALID_NAME)
          ? Optional.empty()
          : Optional.of("its chain is invalid: " + e.getMessage());
    }
  }

  /// When the JDK checks name constraints, it adds the common name to the alternative names of the
  /// certificate's object. It then gets copies; `generateCertificate` would return cached objects.
  private static List<X509Certificate> forJdk(List<X509Certificate> certificates)
      throws CertificateException {
    if (certificates.stream().allMatch(it -> it.getExtensionValue(NAME_CONSTRAINTS) == null)) {
      return certificates;
    }
    List<X509Certificate> copies = new ArrayList<>();
    for (X509Certificate certificate : certificates) {
      CertificateFactory.getInstance("X.509")
          .generateCertificates(new ByteArrayInputStream(certificate.getEncoded()))
          .forEach(it -> copies.add((X509Certificate) it));
    }
    return copies;
  }

  private static Instant end(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant();
  }
}
