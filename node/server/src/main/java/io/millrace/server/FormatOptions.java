package io.millrace.server;

import io.millrace.config.DeclaredUser;
import io.millrace.config.NodeConfig;
import io.millrace.metadata.format.FormatRequest;
import io.millrace.metadata.format.InitialControllers;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.jspecify.annotations.Nullable;

/// How empty directories are to be formatted, as `kafka-storage format` is told. Without effect on
/// directories that are formatted.
///
/// @param clusterId `--cluster-id`, null when not given
/// @param initialControllers `--initial-controllers`, `id@host:port:directory-id,…`; null when not
///   given
/// @param noInitialControllers `--no-initial-controllers`: join a quorum that exists
/// @param features `--feature name=level`
/// @param releaseVersion `--release-version`, null for the newest
/// @param users `--add-scram`: the cluster's first users
public record FormatOptions(
    @Nullable String clusterId,
    @Nullable String initialControllers,
    boolean noInitialControllers,
    Map<String, Short> features,
    @Nullable String releaseVersion,
    List<DeclaredUser> users) {

  /// Nothing was said.
  public static final FormatOptions NONE = new FormatOptions(null, null, false, Map.of(), null);

  /// A cluster without users.
  public FormatOptions(
      @Nullable String clusterId,
      @Nullable String initialControllers,
      boolean noInitialControllers,
      Map<String, Short> features,
      @Nullable String releaseVersion) {
    this(clusterId, initialControllers, noInitialControllers, features, releaseVersion, List.of());
  }

  /// What formatting the directories of this node takes.
  ///
  /// @param controllers the node's controller listeners, as bound
  FormatRequest request(NodeConfig config, List<Endpoint> controllers) {
    return new FormatRequest(
        config.nodeId(),
        config.logDirs(),
        config.metadataLogDir(),
        config.roles().controller(),
        controllers,
        config.quorumVoters(),
        config.otherBootstrapServers(controllers),
        clusterId,
        initial(),
        features,
        releaseVersion,
        config.values().getBoolean("unstable.feature.versions.enable"),
        !config.roles().broker() || config.values().getBoolean("remote.log.storage.system.enable"),
        users.stream()
            .map(user -> new ApiMessageAndVersion(user.credential(), (short) 0))
            .toList());
  }

  private @Nullable InitialControllers initial() {
    if (initialControllers != null) {
      return new InitialControllers.Listed(initialControllers);
    }
    return noInitialControllers ? new InitialControllers.None() : null;
  }
}
