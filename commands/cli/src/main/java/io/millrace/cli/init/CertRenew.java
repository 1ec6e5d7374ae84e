package io.millrace.cli.init;

import io.millrace.cli.init.Plan.Node;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.cert.Authority;
import io.millrace.toolkit.cert.Signer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace cert renew`.
@Command(
    name = "renew",
    description = {
      "Write a new key and certificate into each host's folder, and a new admin.pem.",
      "The former ones stay valid until they expire or are revoked."
    })
public final class CertRenew extends FolderCommand {
  @Parameters(
      arity = "0..*",
      paramLabel = "HOST",
      description = "Only these hosts (default: all of them, and the administrator).")
  List<String> hosts = List.of();

  @Option(
      names = "--days",
      paramLabel = "DAYS",
      description = "Validity in days (default: " + Authority.DEFAULT_DAYS + ").")
  int days = Authority.DEFAULT_DAYS;

  @Option(
      names = "--bootstrap-name",
      paramLabel = "NAME",
      split = ",",
      description = "A further name for every broker, such as one that two clusters share.")
  List<String> bootstrapNames = List.of();

  public CertRenew(Console console) {
    super(console);
  }

  @Override
  Result run(ClusterFolder folder, Plan stored) throws IOException {
    Authority.requireValidity(days);
    folder.cas().chain().forEach(Signer::requireCa);
    Plan plan = stored.withBootstrapNames(bootstrapNames);
    List<Node> named =
        HostSpec.parse(hosts).stream()
            .map(it -> plan.find(it).orElseThrow(() -> plan.unknownHost(it.host())))
            .toList();
    if (!plan.equals(stored)) {
      ClusterFolder.requirePermitted(folder.cas().chain(), plan, stored);
      folder.store(plan);
    }
    List<Path> files = new ArrayList<>();
    for (Node node : named.isEmpty() ? plan.nodes() : named) {
      files.add(folder.renew(plan, node, days));
    }
    if (named.isEmpty()) {
      files.add(folder.renewAdmin(plan, days));
    }
    return new Result(files, installation(plan).strip());
  }
}
