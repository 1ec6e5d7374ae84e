package io.millrace.server.certificate;

import io.millrace.config.NodeConfig;
import io.millrace.metadata.identity.CertificateId;
import io.millrace.metadata.image.ImageListener;
import io.millrace.metadata.json.PlainJson;
import io.millrace.metadata.table.Put;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.network.request.connection.RequestPath;
import io.millrace.runtime.Disk;
import io.millrace.runtime.World;
import io.millrace.security.RenewableTls;
import io.millrace.security.certificate.CrlFile;
import io.millrace.security.certificate.Revocations;
import io.millrace.spi.MetadataRows;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The certificates that this node refuses: those of the cluster's table, and those of its CRL
/// file.
///
/// The table's rows are also kept in a file beside the metadata folder. Controller listeners serve
/// before the first image, and need them then. The file also outlasts a restore of older metadata,
/// after which the node writes the missing rows back. Thread-safe.
public final class NodeRevocations implements ImageListener, Supplier<Revocations> {
  private static final Logger LOG = LoggerFactory.getLogger(NodeRevocations.class);

  /// A JSON object with the table's keys and values.
  private static final String FILE = ".millrace_revoked";

  private final World world;
  private final Path file;
  private final RequestPath path;
  private final @Nullable CrlFile crl;
  private final Object fileLock = new Object();
  private volatile Revocations current = Revocations.NONE;

  private volatile Revocations ofClients = Revocations.NONE;

  /// Replaced on each change. It only grows.
  private volatile Map<CertificateId, String> rows = Map.of();

  private volatile @Nullable MetadataImage image;
  private volatile @Nullable MetadataRows table;

  /// The certificates in the trust stores. Guarded by this.
  private List<X509Certificate> trusted = List.of();

  /// The revocations that links have copied. Guarded by this.
  private Set<CertificateId> copied = Set.of();

  /// This node's certificates and their issuers. Guarded by this.
  private Set<CertificateId> own = Set.of();

  /// Guarded by `fileLock`.
  private int rowsInFile;

  public NodeRevocations(World world, NodeConfig config, RequestPath path) {
    this.world = world;
    this.file = config.metadataLogDir().resolve(FILE);
    this.path = path;
    this.crl = crlFile(world.disk(), config);
  }

  /// Null if none is configured.
  public static @Nullable CrlFile crlFile(Disk disk, NodeConfig config) {
    String location = config.properties().getOrDefault(CrlFile.SETTING, "").strip();
    return location.isEmpty()
        ? null
        : new CrlFile(disk, Path.of(location), Runtime.getRuntime().maxMemory());
  }

  @Override
  public Revocations get() {
    return current;
  }

  /// Also those that links have copied, except for this node's own certificates and their issuers:
  /// a source that revokes a shared CA must not lock this cluster's clients and operator out.
  public Revocations ofClients() {
    return ofClients;
  }

  public synchronized Set<CertificateId> copied() {
    return copied;
  }

  public @Nullable CrlFile crl() {
    return crl;
  }

  /// Reads the files, before the node serves. Blocks.
  public void open(MetadataRows table, Collection<RenewableTls> listeners) {
    this.table = table;
    try {
      if (world.disk().exists(file)) {
        Map<CertificateId, String> stored = new LinkedHashMap<>();
        PlainJson.JSON
            .readTree(world.disk().read(file))
            .properties()
            .forEach(
                row -> stored.put(CertificateId.decode(row.getKey()), row.getValue().asText()));
        add(stored);
      }
    } catch (IOException e) {
      LOG.warn(
          "Cannot read {}, so revocations apply once the metadata is loaded: {}",
          file,
          e.getMessage());
    }
    reload(listeners);
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage next, LoaderManifest manifest) {
    boolean first = image == null;
    image = next;
    if (TableRegistry.COPIED_REVOCATIONS.isChanged(delta)) {
      setCopied(Set.copyOf(CertificateId.COPIED.keys(next)));
    }
    if (TableRegistry.REVOKED_CERTIFICATES.isChanged(delta)) {
      add(CertificateId.REVOKED.rows(next));
    } else if (!first || rows.isEmpty()) {
      return;
    }
    world.workers().execute(this::persist);
  }

  private synchronized void add(Map<CertificateId, String> revoked) {
    Map<CertificateId, String> all = new LinkedHashMap<>(rows);
    all.putAll(revoked);
    rows = all;
    publish(Revocations.of(all.keySet(), current.ofCrl(), trusted));
  }

  private synchronized void setCopied(Set<CertificateId> revoked) {
    copied = revoked;
    publish(current);
  }

  private void publish(Revocations next) {
    Set<CertificateId> withCopies = new HashSet<>(copied);
    withCopies.removeAll(own);
    withCopies.addAll(next.ofCluster());
    Revocations clients = Revocations.of(withCopies, next.ofCrl(), trusted);
    if (!next.equals(current) || !clients.equals(ofClients)) {
      if (next.ofCluster().size() != current.ofCluster().size()
          || !next.ofCrl().equals(current.ofCrl())) {
        LOG.info(
            "Revoked certificates: {} by the cluster, {} by the CRL file",
            next.ofCluster().size(),
            next.ofCrl().size());
      }
      path.setRevocations(next, clients);
      ofClients = clients;
      current = next;
    }
  }

  /// Applies changed trust stores and a changed CRL file. The file does not apply to this node's
  /// own certificates and their issuers: one that is replaced automatically must not stop a cluster
  /// whose nodes share them. Blocks.
  public void reload(Collection<RenewableTls> listeners) {
    List<X509Certificate> cas = listeners.stream().flatMap(it -> it.trusted().stream()).toList();
    Set<CertificateId> ofNode =
        listeners.stream()
            .flatMap(it -> Stream.concat(it.chain().stream(), it.withIssuers().stream()))
            .map(CertificateId::of)
            .collect(Collectors.toSet());
    Set<CertificateId> listed = new HashSet<>();
    if (crl != null) {
      crl.reload(cas);
      listed.addAll(crl.revoked());
      listed.removeAll(ofNode);
    }
    synchronized (this) {
      trusted = cas;
      own = ofNode;
      publish(Revocations.of(current.ofCluster(), listed, cas));
    }
  }

  /// Adds the missing rows to the file and to the table. A later call repeats what fails. Blocks.
  public void persist() {
    synchronized (fileLock) {
      Map<CertificateId, String> all = rows;
      try {
        if (all.size() > rowsInFile) {
          world.disk().replace(file, PlainJson.JSON.writeValueAsBytes(all));
          rowsInFile = all.size();
        }
      } catch (IOException e) {
        LOG.warn("Cannot write {}: {}", file, e.getMessage());
      }
    }
    // The image is read last, so it has all rows that came from an image.
    Map<CertificateId, String> known = rows;
    if (image instanceof MetadataImage latest && table instanceof MetadataRows writer) {
      List<Put> lost =
          known.entrySet().stream()
              .filter(row -> !CertificateId.REVOKED.contains(latest, row.getKey()))
              .map(row -> CertificateId.REVOKED.put(row.getKey(), row.getValue()))
              .toList();
      if (!lost.isEmpty()) {
        LOG.warn(
            "The metadata lacks {} revocations that this node has applied; writing them back",
            lost.size());
        var _ = writer.write(lost);
      }
    }
  }
}
