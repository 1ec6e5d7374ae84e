package io.millrace.cli.init;

import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.cli.command.AcceptOption;
import io.millrace.security.ApplicationCas;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.cert.Pem;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace cert trust`.
@Command(
    name = "trust",
    description = {
      "Let a cluster accept the applications of other clusters' CAs.",
      "No certificate of those CAs is accepted as a super user or a node."
    })
public final class CertTrust extends FolderCommand {
  @Parameters(
      arity = "0..*",
      paramLabel = "CA_FILE",
      description = "All other CAs, such as us/ca.pem. They replace those of an earlier call.")
  List<Path> files = List.of();

  @Mixin AcceptOption accept = new AcceptOption();

  public CertTrust(Console console) {
    super(console);
  }

  @Override
  Result run(ClusterFolder folder, Plan plan) throws IOException {
    FolderCas cas = folder.cas();
    List<X509Certificate> others =
        cas.foreign(files.stream().flatMap(file -> read(file).stream()).distinct().toList());
    if (others.isEmpty() && !cas.hasApplicationFile()) {
      if (files.isEmpty()) {
        throw CommandFailure.usage("no CA is named", "name the other cluster's ca.pem");
      }
      return new Result(
          List.of(),
          "The cluster already has these CAs as its own."
              + (plan.names().suffix().isEmpty()
                  ? " Another cluster's CN=node and CN=admin under them are super users here. To end that, replace the CA: millrace cert ca add"
                  : ""));
    }
    List<X509Certificate> dropped = FolderCas.without(cas.ofApplications(), others);
    if (!dropped.isEmpty()) {
      accept.require(
          Review.of(
              Risk.of(
                      Risk.Kind.WEAKENS_GUARANTEE,
                      "CA",
                      "Certificates of " + FolderCas.names(dropped) + " are no longer accepted.")
                  .requiringConsent()));
    }
    cas.store(FolderCas.without(cas.own(), others), others);
    return new Result(
        folder.distributeCas(plan),
        installation(plan)
            + """
            The first time, also add this to each broker's server.properties, and restart one at a time:
              %s=%s/%s
            Give %s to the applications, so that they trust all of the clusters.\
            """
                .formatted(
                    ApplicationCas.LOCATION,
                    plan.options().configDir(),
                    FolderCas.APPLICATION_FILE,
                    cas.current().certificate()));
  }

  /// A cluster's `ca.pem` also lists the CAs that it trusts in this way. Trust is not transitive.
  private static List<X509Certificate> read(Path file) {
    List<X509Certificate> found = Pem.certificates(file);
    if (found.stream().anyMatch(it -> it.getBasicConstraints() < 0)) {
      throw CommandFailure.usage(
          file + " has a certificate that is not a CA", "name the other cluster's ca.pem");
    }
    return file.endsWith("ca.pem")
        ? FolderCas.without(found, FolderCas.read(file.resolveSibling(FolderCas.APPLICATION_FILE)))
        : found;
  }
}
