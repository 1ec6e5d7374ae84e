package io.millrace.management;

import io.millrace.admin.health.QuorumView;
import io.millrace.admin.health.VoterRacks;
import io.millrace.metadata.controller.ControllerLocator;
import io.millrace.peer.PeerConnection;
import io.millrace.peer.PeerObserver;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.Peers;
import io.millrace.peer.ResponseHandler;
import io.millrace.runtime.EventLoop;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.ControllerRegistration;
import org.apache.kafka.server.config.ServerConfigs;

/// Reads `broker.rack` from dedicated controllers, whose registrations have no rack. The setting is
/// static, so it is cached for each controller process. Thread-safe.
public final class VoterRackProbe {
  private static final int TIMEOUT_MS = 2_000;

  /// @param rack empty if the controller has none
  private record Cached(Uuid incarnation, String rack) {}

  private final Peers controllers;
  private final ControllerLocator locator;
  private final Supplier<MetadataImage> image;
  private final EventLoop loop;
  private final Map<Integer, Cached> cache = new TreeMap<>();

  /// @param loop a connection loop, which owns the cache
  public VoterRackProbe(
      Peers controllers, ControllerLocator locator, Supplier<MetadataImage> image, EventLoop loop) {
    this.controllers = controllers;
    this.locator = locator;
    this.image = image;
    this.loop = loop;
  }

  /// Never fails. Sends no request unless a broker has a rack.
  public CompletableFuture<VoterRacks> racks(QuorumView quorum) {
    ClusterImage cluster = image.get().cluster();
    List<ControllerRegistration> dedicated =
        quorum.voters().stream()
            .filter(voter -> !cluster.brokers().containsKey(voter.id()))
            .map(voter -> cluster.controllers().get(voter.id()))
            .filter(Objects::nonNull)
            .toList();
    if (dedicated.isEmpty()
        || cluster.brokers().values().stream().allMatch(it -> it.rack().isEmpty())) {
      return CompletableFuture.completedFuture(VoterRacks.NONE);
    }
    return CompletableFuture.completedFuture(dedicated).thenComposeAsync(this::collect, loop);
  }

  private CompletableFuture<VoterRacks> collect(List<ControllerRegistration> voters) {
    Map<Integer, String> racks = new TreeMap<>();
    var pending =
        voters.stream().map(voter -> rackOf(voter).thenAccept(rack -> racks.put(voter.id(), rack)));
    return CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> {
          racks.values().removeIf(String::isEmpty);
          return new VoterRacks(racks);
        });
  }

  private CompletableFuture<String> rackOf(ControllerRegistration voter) {
    if (cache.get(voter.id()) instanceof Cached cached
        && cached.incarnation.equals(voter.incarnationId())) {
      return CompletableFuture.completedFuture(cached.rack);
    }
    Node node = locator.locate(voter.id());
    if (node == null) {
      return CompletableFuture.completedFuture("");
    }
    var resource =
        new DescribeConfigsResource()
            .setResourceType(ConfigResource.Type.BROKER.id())
            .setResourceName(Integer.toString(voter.id()))
            .setConfigurationKeys(List.of(ServerConfigs.BROKER_RACK_CONFIG));
    var rack = new CompletableFuture<String>();
    PeerConnection connection =
        controllers.connection(
            node.host(), node.port(), loop, "voter-racks", TIMEOUT_MS, 1, PeerObserver.NONE);
    connection.send(
        PeerRequest.of(new DescribeConfigsRequestData().setResources(List.of(resource))),
        TIMEOUT_MS,
        ResponseHandler.parsed(
            ApiKeys.DESCRIBE_CONFIGS,
            response -> rack.complete(store(voter, (DescribeConfigsResponseData) response)),
            _ -> rack.complete("")));
    return rack.whenCompleteAsync((_, _) -> connection.close(), loop);
  }

  /// An error has no entries, and is not cached.
  private String store(ControllerRegistration voter, DescribeConfigsResponseData response) {
    var rack =
        response.results().stream()
            .flatMap(result -> result.configs().stream())
            .findFirst()
            .map(entry -> Objects.requireNonNullElse(entry.value(), ""));
    rack.ifPresent(value -> cache.put(voter.id(), new Cached(voter.incarnationId(), value)));
    return rack.orElse("");
  }
}
