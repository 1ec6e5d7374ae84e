package io.millrace.metadata.broker;

import io.millrace.metadata.config.Capability;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.VersionRange;
import org.jspecify.annotations.Nullable;

/// What a broker tells the controller of itself when it registers.
///
/// @param incarnationId of this run of the process, or of what it has found out since
/// @param endpoints the advertised listeners
/// @param logDirs ids of the directories that are online
/// @param cordonedLogDirs ids of those that take no new replicas
/// @param rack `broker.rack`
/// @param previousBrokerEpoch from the clean-shutdown file, −1 without one: then the controller
///   must assume that this broker has lost what it had not synced
/// @param unstableFeatures whether unstable feature levels are supported
/// @param writeCaching the value of `write.caching` in this node's file
public record BrokerIdentity(
    String clusterId,
    int brokerId,
    Uuid incarnationId,
    List<Endpoint> endpoints,
    List<Uuid> logDirs,
    List<Uuid> cordonedLogDirs,
    @Nullable String rack,
    long previousBrokerEpoch,
    boolean unstableFeatures,
    boolean writeCaching) {

  /// Registered like a [Capability], since no other node can read this node's file.
  private static final String WRITE_CACHING = "millrace.write_caching";

  public BrokerIdentity {
    endpoints = List.copyOf(endpoints);
    logDirs = logDirs.stream().sorted().toList();
    cordonedLogDirs = List.copyOf(cordonedLogDirs);
  }

  /// The same broker, in another incarnation that knows of no clean stop.
  BrokerIdentity unclean(Uuid incarnation) {
    return new BrokerIdentity(
        clusterId,
        brokerId,
        incarnation,
        endpoints,
        logDirs,
        cordonedLogDirs,
        rack,
        -1,
        unstableFeatures,
        writeCaching);
  }

  /// The [#writeCaching] that a broker has registered with.
  public static boolean writeCaching(BrokerRegistration broker) {
    return broker.supportedFeatures().containsKey(WRITE_CACHING);
  }

  BrokerRegistrationRequestData registration() {
    BrokerRegistrationRequestData.ListenerCollection listeners =
        new BrokerRegistrationRequestData.ListenerCollection();
    for (Endpoint endpoint : endpoints) {
      listeners.add(
          new BrokerRegistrationRequestData.Listener()
              .setName(endpoint.listener())
              .setHost(endpoint.host())
              .setPort(endpoint.port())
              .setSecurityProtocol(endpoint.securityProtocol().id));
    }
    BrokerRegistrationRequestData.FeatureCollection features =
        new BrokerRegistrationRequestData.FeatureCollection();
    Map<String, VersionRange> supported = Capability.supportedFeatures(unstableFeatures);
    if (writeCaching) {
      supported.put(WRITE_CACHING, VersionRange.of(0, 1));
    }
    supported.forEach((name, range) ->
        features.add(
            new BrokerRegistrationRequestData.Feature()
                .setName(name)
                .setMinSupportedVersion(range.min())
                .setMaxSupportedVersion(range.max())));
    return new BrokerRegistrationRequestData()
        .setBrokerId(brokerId)
        .setClusterId(clusterId)
        .setIncarnationId(incarnationId)
        .setListeners(listeners)
        .setFeatures(features)
        .setRack(rack)
        .setLogDirs(logDirs)
        .setPreviousBrokerEpoch(previousBrokerEpoch);
  }
}
