package io.millrace.metadata.identity;

import io.millrace.metadata.config.NodeIdentity;
import io.millrace.metadata.config.QuorumEndpoints;
import io.millrace.metadata.config.QuorumSettings;
import io.millrace.runtime.Disk;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;

/// One run of a node.
///
/// @param directoryId of the metadata directory; a copy of the disk has the same
/// @param location a hash of the machine's boot id, the directory's path and the listeners. The
///   directory lock and the ports exclude two running processes with the same location
/// @param address for messages
public record NodeProcess(int nodeId, Uuid directoryId, int location, String address) {
  public static NodeProcess of(
      Disk disk, QuorumSettings settings, NodeIdentity identity, QuorumEndpoints endpoints) {
    String address =
        Stream.concat(endpoints.broker().stream(), endpoints.controller().stream())
            .map(endpoint -> Utils.formatAddress(endpoint.host(), endpoint.port()))
            .collect(Collectors.joining(","));
    int location =
        Objects.hash(
            disk.bootId(),
            identity.metadataDirectory().toAbsolutePath().toString(),
            String.valueOf(settings.config().originals().get("listeners")),
            address);
    return new NodeProcess(identity.nodeId(), identity.metadataDirectoryId(), location, address);
  }
}
