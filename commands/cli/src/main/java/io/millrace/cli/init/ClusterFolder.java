package io.millrace.cli.init;

import io.millrace.cli.init.Plan.Node;
import io.millrace.cli.node.FirstStart;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.OwnerFile;
import io.millrace.toolkit.cert.Authority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The administrator's directory: the [Plan], the CA, the administrator's credentials, and a folder
/// for each host. Only the plan is ever replaced. It is stored before the files that follow from
/// it, so a repeated run completes an interrupted one.
final class ClusterFolder {
  private static final int CERTIFICATE_DAYS = 825;
  private static final int TOKEN_BYTES = 24;

  private final Path directory;
  private final Path planFile;
  private final Path tokenFile;
  private final Authority authority;

  ClusterFolder(Path directory) {
    this.directory = directory;
    planFile = directory.resolve("plan.json");
    tokenFile = directory.resolve("metrics.token");
    authority = new Authority(directory);
  }

  Path adminProperties() {
    return directory.resolve(NodeFiles.ADMIN + ".properties");
  }

  /// Null if the directory is new or empty.
  @Nullable Plan storedPlan() throws IOException {
    if (Files.exists(planFile)) {
      try {
        return Plan.fromJson(Files.readString(planFile));
      } catch (IOException e) {
        throw CommandFailure.failed(
            "cannot read " + planFile + ": " + e.getMessage(), "restore it from a copy");
      }
    }
    if (Files.exists(directory)) {
      try (Stream<Path> entries = Files.list(directory)) {
        if (entries.findAny().isPresent()) {
          throw CommandFailure.usage(
              directory + " is not empty, and has no plan.json", "name a new or empty --dir");
        }
      }
    }
    return null;
  }

  /// Writes the secrets that all nodes depend on. A later run never recreates them, because the
  /// running nodes would not accept new ones.
  void create(Plan plan) throws IOException {
    OwnerFile.createDirectories(directory);
    if (plan.options().secure()) {
      authority.create("Millrace CA " + plan.clusterId());
      byte[] token = new byte[TOKEN_BYTES];
      new SecureRandom().nextBytes(token);
      OwnerFile.write(tokenFile, HexFormat.of().formatHex(token) + "\n");
    }
    store(plan);
  }

  void store(Plan plan) throws IOException {
    OwnerFile.write(planFile, plan.toJson() + "\n");
  }

  /// Writes the administrator's missing files.
  void completeAdmin(Plan plan) throws IOException {
    var text = new StringBuilder("bootstrap.servers=" + plan.bootstrap() + "\n");
    if (plan.options().secure()) {
      Path certificate = directory.resolve(NodeFiles.ADMIN + ".pem");
      issue(certificate, NodeFiles.ADMIN, List.of());
      text.append(
          """
          security.protocol=SSL
          ssl.keystore.type=PEM
          ssl.keystore.location=%s
          ssl.truststore.type=PEM
          ssl.truststore.location=%s
          """
              .formatted(absolute(certificate), absolute(authority.certificate())));
    }
    write(adminProperties(), text::toString);
  }

  private static String absolute(Path file) {
    return NodeFiles.escape(file.toAbsolutePath().normalize().toString());
  }

  /// Writes a host's missing files.
  ///
  /// @return whether any was missing
  boolean complete(Plan plan, Node node) throws IOException {
    Path folder = directory.resolve(node.host());
    OwnerFile.createDirectories(folder);
    var files = new NodeFiles(plan, node);
    boolean secure = plan.options().secure();
    boolean written = false;
    if (secure) {
      written |=
          issue(folder.resolve(NodeFiles.NODE + ".pem"), NodeFiles.NODE, List.of(node.host()));
      written |= write(folder.resolve("ca.pem"), () -> Files.readString(authority.certificate()));
    }
    written |= write(folder.resolve(FirstStart.FILE), files::firstStart);
    written |=
        write(
            folder.resolve("server.properties"),
            () -> files.serverProperties(secure ? Files.readString(tokenFile).strip() : ""));
    return written;
  }

  private boolean issue(Path file, String name, List<String> hosts) {
    boolean missing = Files.notExists(file);
    if (missing) {
      authority.issue(name, hosts, CERTIFICATE_DAYS, file);
    }
    return missing;
  }

  private interface Content {
    String text() throws IOException;
  }

  private static boolean write(Path file, Content content) throws IOException {
    boolean missing = Files.notExists(file);
    if (missing) {
      OwnerFile.write(file, content.text());
    }
    return missing;
  }
}
