package io.millrace.cli.init;

import io.millrace.cli.init.Plan.Listener;
import io.millrace.cli.init.Plan.Node;
import io.millrace.cli.node.FirstStart;
import io.millrace.security.ApplicationCas;
import io.millrace.security.certificate.Certificates;
import io.millrace.tiering.backup.BackupSettings;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.OwnerFile;
import io.millrace.toolkit.cert.Authority;
import io.millrace.toolkit.cert.Pem;
import io.millrace.toolkit.cert.Signer;
import io.millrace.toolkit.input.NodeProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The administrator's directory: the [Plan], the CA, the administrator's credentials, and a folder
/// for each host. The plan is stored before the files that follow from it, so a repeated run
/// completes an interrupted one. Existing files keep their edits.
final class ClusterFolder {
  private static final String SETTINGS = "server.properties";
  private static final int TOKEN_BYTES = 24;

  private final Path directory;
  private final Path planFile;
  private final Path tokenFile;
  private final FolderCas cas;
  private final BackupKey backupKey;

  ClusterFolder(Path directory) {
    this.directory = directory;
    planFile = directory.resolve("plan.json");
    tokenFile = directory.resolve("metrics.token");
    cas = new FolderCas(directory);
    backupKey = new BackupKey(directory);
  }

  FolderCas cas() {
    return cas;
  }

  boolean hasPlan() {
    return Files.exists(planFile);
  }

  Path adminCertificate() {
    return directory.resolve(NodeFiles.ADMIN + ".pem");
  }

  Path settings(Node node) {
    return directory.resolve(node.host()).resolve(SETTINGS);
  }

  private Path certificate(Node node) {
    return settings(node).resolveSibling(NodeFiles.NODE + ".pem");
  }

  Path adminProperties() {
    return directory.resolve(NodeFiles.ADMIN + ".properties");
  }

  /// Null if the directory is new or empty.
  @Nullable Plan storedPlan() throws IOException {
    if (hasPlan()) {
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
  ///
  /// @param signer null for a new CA
  void create(Plan plan, @Nullable Signer signer) throws IOException {
    OwnerFile.createDirectories(directory);
    if (plan.options().secure()) {
      if (signer == null) {
        cas.current().create("Millrace CA " + plan.clusterId());
      } else {
        cas.current().install(signer, List.of());
      }
      byte[] token = new byte[TOKEN_BYTES];
      new SecureRandom().nextBytes(token);
      OwnerFile.write(tokenFile, HexFormat.of().formatHex(token) + "\n");
      if (!BackupKey.isSetIn(plan.brokers().getFirst().settings())) {
        backupKey.create();
      }
    }
    store(plan);
  }

  /// Checks only the names that are new, so that a cluster can always renew its certificates.
  ///
  /// @param before null if all are new to this CA
  /// @throws CommandFailure if clients would refuse a node's certificate from this CA
  static void requirePermitted(List<X509Certificate> chain, Plan plan, @Nullable Plan before) {
    Set<String> added = hostNames(plan);
    if (before != null) {
      added.removeAll(hostNames(before));
    }
    if (!added.isEmpty()) {
      Signer.requirePermitted(chain, plan.names().node(), added);
    }
  }

  private static Set<String> hostNames(Plan plan) {
    Set<String> names = new LinkedHashSet<>();
    plan.nodes().forEach(node -> names.addAll(new NodeFiles(plan, node).hostNames()));
    return names;
  }

  /// Whether a node or the administrator has no certificate.
  boolean lacksCertificate(Plan plan) {
    return Files.notExists(adminCertificate())
        || plan.nodes().stream().anyMatch(node -> Files.notExists(certificate(node)));
  }

  void store(Plan plan) throws IOException {
    OwnerFile.write(planFile, plan.toJson() + "\n");
  }

  /// Stores a changed plan, and adapts the existing files.
  ///
  /// @return the settings that have changed, by host
  Map<String, Map<String, String>> change(Plan before, Plan after) throws IOException {
    Map<String, Map<String, String>> changes = new LinkedHashMap<>();
    for (Node former : before.nodes()) {
      Node node =
          after.nodes().stream().filter(it -> it.id() == former.id()).findAny().orElse(null);
      if (node != null && node.host().equals(former.host())) {
        Map<String, String> changed = new NodeFiles(after, node).settings();
        changed.entrySet().removeAll(new NodeFiles(before, former).settings().entrySet());
        if (edit(settings(node), changed)) {
          changes.put(node.host(), changed);
        }
      } else if (Files.exists(directory.resolve(former.host()))) {
        // Its certificate can still be listed and revoked, but the folder must not be installed.
        String suffix = node == null ? "_was_node_" + former.id() : "_replaced_by_" + node.host();
        Files.move(directory.resolve(former.host()), directory.resolve(former.host() + suffix));
      }
    }
    if (before.brokers().stream()
        .anyMatch(it -> !after.bootstrap().contains(before.address(it, Listener.CLIENTS)))) {
      edit(adminProperties(), Map.of("bootstrap.servers", after.bootstrap()));
    }
    store(after);
    return changes;
  }

  /// Sets values in a properties file, if it exists, and keeps its other lines.
  ///
  /// @return whether the file has changed
  private static boolean edit(Path file, Map<String, String> values) throws IOException {
    if (Files.notExists(file)
        || NodeProperties.read(file).entrySet().containsAll(values.entrySet())) {
      return false;
    }
    List<String> lines = new ArrayList<>(Files.readAllLines(file));
    values.forEach((key, value) -> {
      String line = key + "=" + NodeFiles.escape(value);
      lines.replaceAll(
          it -> it.split("=", 2)[0].strip().equals(key) && !it.endsWith("\\") ? line : it);
      if (!lines.contains(line)) {
        lines.add(line);
      }
    });
    OwnerFile.write(file, String.join("\n", lines) + "\n");
    return true;
  }

  /// Writes the administrator's missing files, and corrects their paths if the directory has moved.
  /// Without the CA's key, a missing certificate is left to the [CaReplacement].
  void completeAdmin(Plan plan) throws IOException {
    var text = new StringBuilder("bootstrap.servers=" + plan.bootstrap() + "\n");
    if (!plan.options().secure()) {
      write(adminProperties(), text::toString);
      return;
    }
    if (Files.notExists(adminCertificate()) && cas.current().hasKey()) {
      renewAdmin(plan, Authority.DEFAULT_DAYS);
    }
    text.append("security.protocol=SSL\nssl.keystore.type=PEM\nssl.truststore.type=PEM\n");
    write(adminProperties(), text::toString);
    Map<String, String> paths = new TreeMap<>();
    Map<String, String> written = NodeProperties.read(adminProperties());
    Map.of(
            "ssl.keystore.location",
            adminCertificate(),
            "ssl.truststore.location",
            cas.current().certificate())
        .forEach((key, file) -> {
          String path = file.toAbsolutePath().normalize().toString();
          if (written.getOrDefault(key, path).endsWith("/" + file.getFileName())) {
            paths.put(key, path);
          }
        });
    edit(adminProperties(), paths);
  }

  Path renewAdmin(Plan plan, int days) {
    return cas.current().issue(plan.names().admin(), List.of(), days, adminCertificate());
  }

  /// Keeps the former certificate's host names: a running node refuses one with fewer.
  Path renew(Plan plan, Node node, int days) throws IOException {
    Path file = certificate(node);
    Set<String> names = new NodeFiles(plan, node).hostNames();
    if (Files.exists(file)) {
      names.addAll(Certificates.hosts(Pem.leaf(file)));
    }
    OwnerFile.createDirectories(directory.resolve(node.host()));
    return cas.current().issue(plan.names().node(), List.copyOf(names), days, file);
  }

  /// Writes a host's missing files; its certificate only if the CA has its key.
  ///
  /// @return whether any was missing
  boolean complete(Plan plan, Node node) throws IOException {
    Path folder = directory.resolve(node.host());
    OwnerFile.createDirectories(folder);
    var files = new NodeFiles(plan, node);
    boolean secure = plan.options().secure();
    boolean written = secure && Files.notExists(certificate(node)) && cas.current().hasKey();
    if (written) {
      renew(plan, node, Authority.DEFAULT_DAYS);
    }
    written |= secure && write(folder.resolve("ca.pem"), () -> Pem.text(cas.own()));
    written |= write(folder.resolve(FirstStart.FILE), files::firstStart);
    boolean newSettings =
        write(
            settings(node),
            () -> files.serverProperties(secure ? Files.readString(tokenFile).strip() : ""));
    written |= newSettings;
    if (node.broker() && backupKey.exists()) {
      written |= completeBackupKey(files, newSettings);
    }
    if (node.broker() && cas.hasApplicationFile()) {
      written |=
          write(folder.resolve(FolderCas.APPLICATION_FILE), () -> Pem.text(cas.ofApplications()));
      written |=
          edit(settings(node), Map.of(ApplicationCas.LOCATION, files.applicationCaLocation()));
    }
    return written;
  }

  /// A setting that the owner has changed or removed stays so.
  private boolean completeBackupKey(NodeFiles files, boolean newSettings) throws IOException {
    Path settings = settings(files.node());
    var copy = new BackupKey(directory.resolve(files.node().host()));
    if ((newSettings || !copy.exists()) && !BackupKey.isSetIn(NodeProperties.read(settings))) {
      edit(settings, Map.of(BackupSettings.KEY_FILE, files.backupKeyLocation()));
    }
    return backupKey.copyTo(copy);
  }

  /// Copies the CAs into the hosts' folders.
  ///
  /// @return the written files
  List<Path> distributeCas(Plan plan) throws IOException {
    List<Path> written = new ArrayList<>(List.of(cas.current().certificate()));
    for (Node node : plan.nodes()) {
      complete(plan, node);
      written.add(settings(node).resolveSibling("ca.pem"));
      OwnerFile.write(written.getLast(), Pem.text(cas.own()));
      if (node.broker() && cas.hasApplicationFile()) {
        written.add(settings(node).resolveSibling(FolderCas.APPLICATION_FILE));
        OwnerFile.write(written.getLast(), Pem.text(cas.ofApplications()));
      }
    }
    return written;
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
