package io.millrace.cli.cert;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.Operation;
import io.millrace.admin.credential.CredentialOperations;
import io.millrace.admin.recovery.BackupItem.Revocation;
import io.millrace.cli.client.ClientOptions;
import io.millrace.cli.command.JsonOption;
import io.millrace.cli.command.Logging;
import io.millrace.metadata.identity.CertificateId;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.TerminalText;
import io.millrace.toolkit.cert.Facts;
import io.millrace.toolkit.cert.IssuedCertificates;
import io.millrace.toolkit.client.DeadlineAdmin;
import io.millrace.toolkit.client.Failures;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace cert list`.
@Command(
    name = "list",
    mixinStandardHelpOptions = true,
    description = {
      "List the certificates that a directory's CA has issued, with serial numbers and expiry.",
      "With -b or --profile, compares them with the cluster's revocations, and exits with 1 if one is missing there."
    })
final class CertList implements Callable<Integer> {
  private static final String LOST = "NOT REVOKED in this cluster";

  private final Console console;

  @Option(
      names = {"-d", "--dir"},
      paramLabel = "DIR",
      description = "The directory of the CA and its certificates (default: certs).")
  Path directory = Path.of("certs");

  @Mixin ClientOptions client = new ClientOptions();
  @Mixin JsonOption json = new JsonOption();

  CertList(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    var issued = new IssuedCertificates(directory);
    boolean compares = client.namesCluster();
    List<IssuedCertificates.Entry> entries =
        compares && Files.notExists(directory) ? List.of() : issued.all();
    Map<CertificateId, Revocation> revoked = compares ? revoked() : new LinkedHashMap<>();
    boolean lost = false;
    for (IssuedCertificates.Entry entry : entries) {
      Facts facts = Facts.of(entry.certificate(), Instant.now());
      String state;
      if (revoked.remove(CertificateId.of(entry.certificate())) != null) {
        state = "revoked";
      } else if (facts.daysLeft() < 0) {
        state = "expired";
      } else if (issued.isMarkedRevoked(entry.certificate())) {
        state = compares ? LOST : "revoked";
      } else {
        state = "valid";
      }
      lost |= state.equals(LOST);
      List<String> files = entry.files().stream().map(Path::toString).toList();
      Map<String, Object> fields = facts.json();
      fields.putAll(
          Json.object("state", state.equals(LOST) ? "revocation_missing" : state, "files", files));
      print(
          fields,
          facts.serial(),
          facts.subject(),
          facts.end(),
          state,
          files.isEmpty() ? "(file replaced or removed)" : String.join(", ", files));
    }
    for (Revocation other : revoked.values()) {
      Map<String, Object> fields = ApiJson.toMap(other);
      fields.put("state", "revoked");
      print(
          fields, other.serial(), other.subject(), "revoked", "(issued by " + other.issuer() + ")");
    }
    if (lost) {
      console.note(
          "The cluster accepts a certificate that was revoked from this directory, as after a restore. Repeat: millrace cert revoke SERIAL --execute");
    }
    return lost ? ExitCode.FAILED : ExitCode.OK;
  }

  private Map<CertificateId, Revocation> revoked() {
    Logging.forCommand(console.err());
    Map<CertificateId, Revocation> revoked = new LinkedHashMap<>();
    try (Admin admin = DeadlineAdmin.create(client.connect())) {
      var management = new ManagementClient(admin, client.timeoutSeconds() * 1_000);
      Failures.awaitSince08(
              "the revocations",
              management.read(CredentialOperations.REVOKED, new Operation.NoParameters()))
          .forEach(it -> revoked.put(new CertificateId(it.serial(), it.issuer()), it));
    } catch (KafkaException e) {
      throw Failures.of(client.bootstrap(), e);
    }
    return revoked;
  }

  private void print(Map<String, Object> fields, String... columns) {
    if (json.wanted()) {
      console.json(fields);
    } else {
      console.line(TerminalText.oneLine(String.join("  ", columns)));
    }
  }
}
