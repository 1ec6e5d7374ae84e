package io.millrace.cli.cert;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.credential.CredentialOperations;
import io.millrace.admin.credential.CredentialOperations.RevokePlan;
import io.millrace.admin.credential.CredentialOperations.RevokeRequest;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.cli.client.AdminCommand;
import io.millrace.cli.command.AcceptOption;
import io.millrace.cli.command.PlanOutput;
import io.millrace.metadata.identity.CertificateId;
import io.millrace.security.certificate.Certificates;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.TerminalText;
import io.millrace.toolkit.cert.Authority;
import io.millrace.toolkit.cert.Facts;
import io.millrace.toolkit.cert.IssuedCertificates;
import io.millrace.toolkit.cert.Pem;
import io.millrace.toolkit.client.DeadlineAdmin;
import io.millrace.toolkit.client.Failures;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.NetworkException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace cert revoke`.
@Command(
    name = "revoke",
    description = {
      "Revoke a certificate on all nodes, and close its connections. This cannot be undone.",
      "Other certificates with the same name stay valid. Prints the plan; --execute applies it."
    })
final class CertRevoke extends AdminCommand {
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  @Parameters(
      paramLabel = "CERTIFICATE",
      description = "A PEM file, or a serial number from cert list or the audit log.")
  String certificate = "";

  @Option(
      names = {"-d", "--dir"},
      paramLabel = "DIR",
      description = "The directory of the CA, which resolves a serial number (default: certs).")
  Path directory = Path.of("certs");

  @Option(
      names = "--issuer",
      paramLabel = "NAME",
      description =
          "The issuer of a serial number that the directory does not know, such as CN=ca.")
  @Nullable String issuer;

  @Option(names = "--execute", description = "Revoke it; otherwise only the plan is shown.")
  boolean execute;

  @Mixin AcceptOption accept = new AcceptOption();

  /// Null if only the serial number and the issuer are known.
  private @Nullable X509Certificate known;

  CertRevoke(Console console) {
    super(console);
  }

  @Override
  protected void check() {
    if (Files.exists(Path.of(certificate))) {
      known = Pem.leaf(Path.of(certificate));
      if (Certificates.isSelfSigned(known) && known.getBasicConstraints() >= 0) {
        throw CommandFailure.usage(
            certificate + " is a root CA", "remove it from the nodes' trust stores instead");
      }
      return;
    }
    BigInteger serial =
        CertificateId.parseSerial(certificate)
            .orElseThrow(() ->
                CommandFailure.usage(
                    "'" + certificate + "' is neither a file nor a serial number",
                    "list the serial numbers: millrace cert list --dir " + directory));
    if (issuer == null) {
      known =
          new IssuedCertificates(directory)
              .all().stream()
                  .map(IssuedCertificates.Entry::certificate)
                  .filter(it -> it.getSerialNumber().equals(serial))
                  .findFirst()
                  .orElseThrow(() ->
                      CommandFailure.usage(
                          directory + " has no certificate with the serial number " + certificate,
                          "name the CA's directory with --dir, or the certificate's --issuer"));
    }
  }

  private RevokeRequest request() {
    return known == null
        ? new RevokeRequest(certificate, String.valueOf(issuer), null, null, accept.names())
        : new RevokeRequest(
            Facts.serial(known),
            known.getIssuerX500Principal().getName(),
            known.getSubjectX500Principal().getName(),
            !Certificates.isCa(known) && Certificates.hosts(known).isEmpty(),
            accept.names());
  }

  @Override
  protected int run(Admin admin) {
    var management = new ManagementClient(admin, client.timeoutSeconds() * 1_000);
    RevokePlan plan =
        withRiskOfCa(
            Failures.awaitSince08(
                "nothing was revoked", management.read(CredentialOperations.REVOKE, request())));
    if (execute) {
      accept.require(plan.review());
      apply(plan);
      mark();
    }
    print(plan);
    return ExitCode.OK;
  }

  /// The nodes recognize only the CAs that they trust, or that a connected client has sent.
  private RevokePlan withRiskOfCa(RevokePlan plan) {
    if (known == null
        || known.getBasicConstraints() < 0
        || plan.review().risks().stream().anyMatch(it -> it.kind() == Risk.Kind.LOSES_ACCESS)) {
      return plan;
    }
    Risk risk = CredentialOperations.revokesCa(plan.certificate().serial());
    return new RevokePlan(
        plan.certificate(),
        plan.tokens(),
        plan.usedBy(),
        plan.unavailable(),
        plan.review().and(Review.of(risk)));
  }

  /// A broker that uses the certificate can be cut off before it passes the response on. The
  /// request is then repeated with the same id. Each attempt has a new client, because an existing
  /// one would keep using that broker.
  private void apply(RevokePlan plan) {
    String id = UUID.randomUUID().toString();
    long startNanos = System.nanoTime();
    while (true) {
      try (Admin admin = DeadlineAdmin.create(clientConfig)) {
        var management = new ManagementClient(admin, client.timeoutSeconds() * 1_000);
        Failures.awaitSince08(
            "certificate " + plan.certificate().serial(),
            management.apply(CredentialOperations.REVOKE, id, request()));
        return;
      } catch (CommandFailure failure) {
        if (plan.usedBy().isEmpty()
            || !(failure.getCause() instanceof NetworkException)
            || System.nanoTime() - startNanos > TimeUnit.SECONDS.toNanos(client.timeoutSeconds())) {
          throw failure;
        }
        LockSupport.parkNanos(RETRY_NANOS);
      }
    }
  }

  private void mark() {
    try {
      if (known != null && new Authority(directory).exists()) {
        new IssuedCertificates(directory).markRevoked(known);
      }
    } catch (IOException e) {
      console.note("The revocation is not noted in " + directory + ": " + e.getMessage());
    }
  }

  private void print(RevokePlan plan) {
    String result = execute ? "revoked" : "would be revoked";
    if (json.wanted()) {
      Map<String, Object> line = ApiJson.toMap(plan);
      line.put("result", result);
      console.json(line);
      return;
    }
    String subject = plan.certificate().subject();
    console.line(
        TerminalText.oneLine(
            "certificate "
                + plan.certificate().serial()
                + (subject.isEmpty() ? "" : " of " + subject)
                + " "
                + result));
    plan.tokens()
        .forEach(id ->
            console.line("  delegation token " + id + (execute ? " expired" : " would expire")));
    plan.unavailable()
        .forEach((node, reason) ->
            console.note(
                reason.equals(ClusterReport.UNSUPPORTED)
                    ? "Node "
                        + node
                        + " cannot enforce a revocation before its upgrade to release 0.8."
                    : TerminalText.oneLine(
                        "Node "
                            + node
                            + " cannot confirm it ("
                            + reason
                            + "). With release 0.8, it enforces the revocation when it rejoins.")));
    PlanOutput.print(console, plan.review());

    if (subject.isEmpty()) {
      console.note("Its subject is unknown, so its delegation tokens stay valid.");
    }
    console.note(
        execute
            ? "Users and ACLs that it has created remain: search the audit log for its serial number. A mirror gets the revocation if its link copies ACLs; repeat it in other clusters."
            : "Nothing was changed. Add --execute to apply it.");
  }
}
