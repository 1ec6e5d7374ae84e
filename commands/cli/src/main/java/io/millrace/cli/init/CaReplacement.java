package io.millrace.cli.init;

import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.text.ShellWords;
import io.millrace.cli.command.AcceptOption;
import io.millrace.cli.command.CommandGroup;
import io.millrace.cli.init.Plan.Listener;
import io.millrace.cli.init.Plan.Node;
import io.millrace.security.certificate.Certificates;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.OwnerFile;
import io.millrace.toolkit.cert.Authority;
import io.millrace.toolkit.cert.Facts;
import io.millrace.toolkit.cert.IssuedCertificates;
import io.millrace.toolkit.cert.Pem;
import io.millrace.toolkit.cert.Signer;
import io.millrace.toolkit.client.PortProbe;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.utils.Utils;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `millrace cert ca`: replaces a cluster's CA without downtime. Every step can be repeated.
///
/// ```
/// step     nodes trust   certificates are of   first checks that every running node
/// add      old, new      old
/// switch   old, new      new                   accepts a certificate of the new CA
/// retire   new           new                   presents a certificate of the new CA
/// ```
public final class CaReplacement {
  private static final int PROBE_TIMEOUT_MS = 10_000;
  private static final int PARALLEL_PROBES = 16;

  private CaReplacement() {}

  public static CommandLine commandLine(Console console) {
    return CommandGroup.of("ca", "Replace a cluster's CA in three steps: add, switch, retire.")
        .addSubcommand(new Add(console))
        .addSubcommand(new Switch(console))
        .addSubcommand(new Retire(console));
  }

  @Command(name = "add", description = "Add the next CA to those that nodes and clients trust.")
  static final class Add extends FolderCommand {
    @Mixin CaOptions company = new CaOptions();
    @Mixin AcceptOption accept = new AcceptOption();

    Add(Console console) {
      super(console);
    }

    @Override
    Result run(ClusterFolder folder, Plan plan) throws IOException {
      FolderCas cas = folder.cas();
      if (cas.previous().exists()) {
        throw CommandFailure.failed(
            "the last replacement is not complete", "finish it with millrace cert ca retire");
      }
      if (company.read(console) instanceof Signer signer) {
        if (cas.next().exists() && !cas.next().signer().chain().equals(signer.chain())) {
          throw CommandFailure.failed(
              "the next CA is already " + cas.next().signer(),
              "finish its replacement first, with millrace cert ca switch");
        }
        ClusterFolder.requirePermitted(signer.chain(), plan, null);
        if (plan.names().suffix().isEmpty()) {
          accept.require(Review.of(sharedNames(signer)));
        }
        cas.next().install(signer, List.of());
      }
      // OpenSSL confuses CAs that have the same name.
      cas.next().create("Millrace CA " + plan.clusterId() + " " + Instant.now().getEpochSecond());
      List<X509Certificate> next = cas.next().signer().chain();
      cas.store(FolderCas.concat(cas.own(), next), FolderCas.without(cas.ofApplications(), next));
      return new Result(
          folder.distributeCas(plan),
          installation(plan)
              + "Give %s to all applications and linked clusters. Then run: millrace cert ca switch"
                  .formatted(cas.current().certificate()));
    }

    private static Risk sharedNames(Signer signer) {
      return Risk.of(
              Risk.Kind.EXPOSES_DATA,
              "CA",
              "Every certificate for CN=node or CN=admin under "
                  + FolderCas.names(signer.chain()).getLast()
                  + " becomes a super user, including another cluster's. To avoid that, give --ca"
                  + " an intermediate CA of this cluster alone, without its issuers.")
          .requiringConsent();
    }
  }

  @Command(
      name = "switch",
      description = "Sign with the next CA, and renew the nodes' and your own certificate.")
  static final class Switch extends FolderCommand {
    @Mixin AcceptOption accept = new AcceptOption();

    Switch(Console console) {
      super(console);
    }

    @Override
    Result run(ClusterFolder folder, Plan plan) throws IOException {
      FolderCas cas = folder.cas();
      if (cas.next().exists()) {
        Signer next = cas.next().signer();
        // Any other name would pass if the node trusted the CA only for applications.
        Path trial = cas.next().issue(plan.names().admin(), List.of(), 1);
        accept.require(
            probe(
                plan,
                trial,
                cas.own(),
                "accept the next CA, and would reject you and the other nodes"));
        if (!cas.previous().exists()) {
          keepPrevious(cas);
        }
        cas.current().install(next, Pem.certificates(cas.current().certificate()));
      } else if (!cas.previous().exists()) {
        throw CommandFailure.failed("there is no next CA", "begin with millrace cert ca add");
      }
      List<Path> files = new ArrayList<>();
      for (Node node : plan.nodes()) {
        files.add(folder.renew(plan, node, Authority.DEFAULT_DAYS));
      }
      files.add(folder.renewAdmin(plan, Authority.DEFAULT_DAYS));
      delete(cas.next());
      return new Result(
          files,
          installation(plan)
              + "Renew each application's certificate with millrace cert create NAME --replace."
              + " Then run: millrace cert ca retire");
    }

    /// A lost key is one reason for a replacement.
    private static void keepPrevious(FolderCas cas) throws IOException {
      OwnerFile.createDirectories(cas.previous().directory());
      List<X509Certificate> chain = cas.chain();
      // A renewed root of the next CA can take the place of the former one in the chain.
      cas.previous()
          .trust(
              cas.own().stream()
                  .filter(ca -> chain.stream().anyMatch(it -> Certificates.isSameCa(it, ca)))
                  .toList());
      if (cas.current().hasKey()) {
        Files.copy(cas.current().key(), cas.previous().key());
      }
    }
  }

  @Command(name = "retire", description = "Stop trusting the previous CA, and delete its key.")
  static final class Retire extends FolderCommand {
    @Mixin AcceptOption accept = new AcceptOption();

    Retire(Console console) {
      super(console);
    }

    @Override
    Result run(ClusterFolder folder, Plan plan) throws IOException {
      FolderCas cas = folder.cas();
      if (cas.next().exists()) {
        throw CommandFailure.failed(
            "the cluster does not use the next CA yet", "first run millrace cert ca switch");
      }
      List<X509Certificate> retired =
          FolderCas.without(FolderCas.read(cas.previous().certificate()), cas.chain());
      List<X509Certificate> kept = FolderCas.without(cas.own(), retired);
      if (!retired.isEmpty()) {
        accept.require(
            probe(
                    plan,
                    folder.adminCertificate(),
                    kept,
                    "present a certificate of the new CA, and would be rejected")
                .and(applications(withoutReissued(retired, kept))));
      }
      cas.store(kept, cas.ofApplications());
      List<Path> files = folder.distributeCas(plan);
      delete(cas.previous());
      return new Result(
          files,
          installation(plan)
              + "Give %s to all applications and linked clusters."
                  .formatted(cas.current().certificate())
              + revocations(withoutReissued(retired, kept), kept));
    }

    private static List<X509Certificate> withoutReissued(
        List<X509Certificate> retired, List<X509Certificate> kept) {
      return retired.stream()
          .filter(old -> kept.stream().noneMatch(it -> Certificates.isSameCa(it, old)))
          .toList();
    }

    /// A client that sends a retired intermediate CA is still accepted if the nodes trust its
    /// issuer.
    private static String revocations(List<X509Certificate> retired, List<X509Certificate> kept) {
      return retired.stream()
          .filter(old -> kept.stream().anyMatch(it -> Certificates.isIssuedBy(old, it)))
          .map(old ->
              """

              warning: the certificates of %s, including former super users', stay valid, because the nodes trust its issuer. After you have installed the files, revoke it:
                millrace cert revoke %s --issuer %s --execute --profile NAME\
              """
                  .formatted(
                      old.getSubjectX500Principal().getName(),
                      Certificates.serial(old),
                      ShellWords.word(old.getIssuerX500Principal().getName())))
          .collect(Collectors.joining());
    }

    /// The applications whose valid certificates are all of a retired CA.
    private Review applications(List<X509Certificate> retired) {
      Map<String, Boolean> renewed = new TreeMap<>();
      var issued = new IssuedCertificates(directory);
      for (IssuedCertificates.Entry entry : issued.all()) {
        Facts facts = Facts.of(entry.certificate(), Instant.now());
        if (facts.daysLeft() >= 0 && !issued.isMarkedRevoked(entry.certificate())) {
          boolean stays =
              retired.stream().noneMatch(it -> Certificates.isIssuedBy(entry.certificate(), it));
          renewed.merge(facts.subject(), stays, Boolean::logicalOr);
        }
      }
      renewed.values().removeIf(Boolean::booleanValue);
      return renewed.isEmpty()
          ? Review.SAFE
          : Review.of(
              Risk.of(
                      Risk.Kind.WEAKENS_GUARANTEE,
                      "applications",
                      "These have no certificate of the new CA, and would be rejected: "
                          + String.join(", ", renewed.keySet())
                          + ". Renew them with millrace cert create NAME --replace.")
                  .requiringConsent());
    }
  }

  /// Connects to every node with this key and these CAs.
  ///
  /// @param effect follows "may not"
  private static Review probe(Plan plan, Path key, List<X509Certificate> trusted, String effect) {
    Map<String, Object> client =
        Map.of(
            "security.protocol", "SSL",
            "ssl.keystore.type", "PEM",
            "ssl.keystore.location", key.toString(),
            "ssl.truststore.type", "PEM",
            "ssl.truststore.certificates", Pem.text(trusted));
    return Review.of(
        plan.nodes().stream()
            .gather(
                Gatherers.mapConcurrent(PARALLEL_PROBES, node -> probe(plan, node, client, effect)))
            .flatMap(Optional::stream)
            .toList());
  }

  private static Optional<Risk> probe(
      Plan plan, Node node, Map<String, Object> client, String effect) {
    int port = plan.port(node.broker() ? Listener.CLIENTS : Listener.CONTROLLER);
    try {
      new PortProbe(InetSocketAddress.createUnresolved(node.host(), port), client)
          .request(new ApiVersionsRequest.Builder().build(), PROBE_TIMEOUT_MS);
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          Risk.of(
                  Risk.Kind.UNKNOWN,
                  "node " + node.id(),
                  "%s may not %s (%s). Install its .pem files, and wait until it has reloaded them.%s"
                      .formatted(
                          Utils.formatAddress(node.host(), port),
                          effect,
                          e,
                          node.controller()
                              ? ""
                              : " If it has left the cluster, run millrace cluster init --remove %s instead."
                                  .formatted(node.host())))
              .requiringConsent());
    }
  }

  private static void delete(Authority authority) throws IOException {
    Utils.delete(authority.directory().toFile());
  }
}
