package io.millrace.management.credential;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.credential.CertificateStatus;
import io.millrace.admin.credential.CertificateStatus.Holder;
import io.millrace.admin.credential.CertificateStatus.InUse;
import io.millrace.admin.credential.CredentialOperations;
import io.millrace.admin.credential.CredentialOperations.RevokePlan;
import io.millrace.admin.credential.CredentialOperations.RevokeRequest;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.recovery.BackupItem.Revocation;
import io.millrace.config.Listener;
import io.millrace.config.NodeConfig;
import io.millrace.metadata.identity.CertificateId;
import io.millrace.security.certificate.Certificates;
import io.millrace.spi.MetadataRows;
import io.millrace.spi.management.ChangeHandler;
import io.millrace.spi.management.OperationContext;
import io.millrace.spi.management.OperationRegistry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.apache.kafka.image.ClusterImage;

/// Serves `certificates/revoke`, and the reports on certificates.
public record RevokeHandler(
    NodeConfig config,
    MetadataRows rows,
    LocalCredentials local,
    NodeFanOut nodes,
    DerivedTokens tokens)
    implements ChangeHandler<RevokeRequest, RevokePlan> {

  /// Also for a dedicated controller's console.
  public void registerReports(OperationRegistry registry) {
    registry.read(
        CertificateStatus.OPERATION,
        (context, _) -> statuses().thenApply(it -> it.mapReasons(context::redact)));
    registry.read(
        CredentialOperations.REVOKED,
        (_, _) -> CompletableFuture.completedFuture(Revocation.all(local.image().get())));
  }

  private CompletionStage<ClusterReport<CertificateStatus>> statuses() {
    ClusterImage cluster = local.image().get().cluster();
    boolean usesTls =
        Stream.concat(
                cluster.brokers().values().stream().flatMap(it -> it.listeners().values().stream()),
                cluster.controllers().values().stream()
                    .flatMap(it -> it.listeners().values().stream()))
            .anyMatch(endpoint -> endpoint.securityProtocol().name.endsWith("SSL"));
    return usesTls
        ? nodes.collect(
            CertificateStatus.OPERATION.local(), new NoParameters(), _ -> local.status().get())
        : CompletableFuture.completedFuture(new ClusterReport<>(new TreeMap<>(), new TreeMap<>()));
  }

  @Override
  public CompletionStage<RevokePlan> plan(OperationContext context, RevokeRequest request) {
    CertificateId id = CertificateId.parse(request.serial(), request.issuer());
    var certificate =
        new Revocation(
            id.serial(), id.issuer(), Objects.requireNonNullElse(request.subject(), ""), null);
    return statuses()
        .thenApply(report -> {
          List<Integer> usedBy = nodesWith(id, report, RevokeHandler::ownPath);
          List<Risk> risks = new ArrayList<>();
          String resource = "certificate " + id.serial();
          if (!usedBy.isEmpty()) {
            risks.add(
                Risk.of(
                    Risk.Kind.LOSES_ACCESS,
                    resource,
                    "The running nodes "
                        + usedBy
                        + " use it, and would be cut off from the cluster. Install their new certificates first."));
          } else if (!nodesWith(id, report, RevokeHandler::cas).isEmpty()) {
            risks.add(
                Risk.of(
                    Risk.Kind.LOSES_ACCESS,
                    resource,
                    "It is the CA of connected clients. Install their new certificates first."));
          } else if (local.revocations().get().trusted().stream()
              .anyMatch(it -> Certificates.isCa(it) && id.equals(CertificateId.of(it)))) {
            risks.add(CredentialOperations.revokesCa(id.serial()));
          } else if (certificate.subject().isEmpty() && issuesOnlyCas(id, report)) {
            risks.add(
                Risk.of(
                    Risk.Kind.UNKNOWN,
                    resource,
                    "It may be a CA, like all certificates of this issuer that are in use. Name its PEM file instead."));
          }
          if (id.serial().equals(context.caller().certificate())) {
            risks.add(
                Risk.of(
                    Risk.Kind.LOSES_ACCESS,
                    resource,
                    "It is your own certificate. Create a new one first, and revoke this one with it."));
          }
          var unchecked = running(report.unavailable()).keySet();
          if (!unchecked.isEmpty() && !Objects.equals(request.clientOnly(), true)) {
            risks.add(
                Risk.of(
                    Risk.Kind.UNKNOWN,
                    resource,
                    "Nodes " + unchecked + " cannot report whether they use it."));
          }
          Set<String> issuers = issuers(report);
          if (certificate.subject().isEmpty()
              && issuers.stream()
                  .noneMatch(it -> id.equals(CertificateId.parse(id.serial(), it)))) {
            risks.add(
                Risk.of(
                    Risk.Kind.UNKNOWN,
                    resource,
                    "No certificate in use has this issuer, so the revocation may have no effect. Copy the issuer from the audit log: OpenSSL prints a name's parts in reverse order. In use: "
                        + String.join("; ", issuers)
                        + "."));
          }
          return new RevokePlan(
              certificate,
              tokens.ids(principals(certificate.subject())),
              usedBy,
              report.unavailable(),
              Review.of(risks.stream().map(Risk::requiringConsent).toList()));
        });
  }

  private static List<Integer> nodesWith(
      CertificateId id,
      ClusterReport<CertificateStatus> report,
      Function<CertificateStatus, List<InUse>> certificates) {
    return report.brokers().entrySet().stream()
        .filter(node ->
            certificates.apply(node.getValue()).stream()
                .anyMatch(it -> id.equals(CertificateId.parse(it.serial(), it.issuer()))))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static List<InUse> cas(CertificateStatus node) {
    return node.certificates().stream().filter(it -> it.holder() == Holder.CA).toList();
  }

  /// A node's own certificates and their issuers, without the CAs that only its clients use.
  private static List<InUse> ownPath(CertificateStatus node) {
    List<InUse> path = new ArrayList<>(node.certificates());
    path.removeIf(it -> it.holder() != Holder.NODE);
    for (int i = 0; i < path.size(); i++) {
      for (InUse ca : cas(node)) {
        if (ca.subject().equalsIgnoreCase(path.get(i).issuer()) && !path.contains(ca)) {
          path.add(ca);
        }
      }
    }
    return path;
  }

  /// Whether the issuer is known, but only for intermediate CAs.
  private static boolean issuesOnlyCas(CertificateId id, ClusterReport<CertificateStatus> report) {
    return report.brokers().values().stream()
        .flatMap(node -> node.certificates().stream())
        .filter(it -> !it.subject().equals(it.issuer()))
        .filter(it -> id.equals(CertificateId.parse(id.serial(), it.issuer())))
        .map(InUse::holder)
        .collect(Collectors.toSet())
        .equals(Set.of(Holder.CA));
  }

  private static Set<String> issuers(ClusterReport<CertificateStatus> report) {
    return report.brokers().values().stream()
        .flatMap(node -> node.certificates().stream())
        .flatMap(it ->
            it.holder() == Holder.CA
                ? Stream.of(it.issuer(), it.subject())
                : Stream.of(it.issuer()))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// The user names that the SSL listeners give to a subject.
  private Set<String> principals(String subject) {
    Set<String> names = new TreeSet<>();
    for (Listener listener : config.listeners().all()) {
      Object rules =
          config
              .values()
              .ofListener(listener.name())
              .get(BrokerSecurityConfigs.SSL_PRINCIPAL_MAPPING_RULES_CONFIG);
      try {
        if (listener.protocol() == SecurityProtocol.SSL && !subject.isEmpty()) {
          names.add(SslPrincipalMapper.fromRules(String.valueOf(rules)).getName(subject));
        }
      } catch (IOException _) {
        // No rule matches, so the certificate cannot authenticate on this listener.
      }
    }
    return names;
  }

  @Override
  public CompletionStage<?> apply(OperationContext context, String changeId, RevokePlan plan) {
    CertificateId id = plan.certificate().id();
    String subject = plan.certificate().subject();
    boolean stored = CertificateId.REVOKED.contains(local.image().get(), id);
    return rows.write(stored ? List.of() : List.of(CertificateId.REVOKED.put(id, subject)))
        .thenCompose(_ -> nodes.collect(LocalCredentials.CONFIRM, id, local::confirm))
        .thenCompose(report ->
            tokens
                .expire(context.caller(), principals(subject))
                .thenAccept(withTokens -> {
                  var failed = new TreeMap<>(withTokens);
                  failed.putAll(report.unavailable());
                  // Those nodes can no longer be reached, nor reach the others.
                  failed
                      .keySet()
                      .removeIf(node ->
                          plan.usedBy().contains(node) || plan.usedBy().contains(local.nodeId()));
                  requireAll(
                      "The certificate is revoked, but these nodes may still accept it or its tokens",
                      failed);
                }));
  }

  /// A fenced broker applies the metadata before it serves clients again.
  private static Map<Integer, String> running(Map<Integer, String> unavailable) {
    var running = new TreeMap<>(unavailable);
    running.values().removeIf(ClusterReport.FENCED::equals);
    return running;
  }

  /// @throws BrokerNotAvailableException if a running node has not confirmed a change
  static void requireAll(String message, Map<Integer, String> unavailable) {
    List<String> reasons =
        running(unavailable).entrySet().stream()
            .map(it ->
                "node "
                    + it.getKey()
                    + ": "
                    + (it.getValue().equals(ClusterReport.UNSUPPORTED)
                        ? "it cannot enforce this before its upgrade to release 0.8"
                        : it.getValue()))
            .toList();
    if (!reasons.isEmpty()) {
      throw new BrokerNotAvailableException(message + ". " + String.join("; ", reasons));
    }
  }

  @Override
  public AuditEntry auditEntry(RevokeRequest request) {
    return new AuditEntry(
        ResourceType.CLUSTER,
        Resource.CLUSTER_NAME,
        "revoke certificate %s of %s, issued by %s"
            .formatted(
                request.serial(),
                Objects.requireNonNullElse(request.subject(), "an unknown subject"),
                request.issuer()));
  }
}
