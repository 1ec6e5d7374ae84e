package io.millrace.metadata.config;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.controller.QuorumFeatures;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.ControllerRegistration;
import org.apache.kafka.metadata.VersionRange;
import org.apache.kafka.server.common.MetadataVersion;

/// A function that is safe only if all nodes have it. Apache Kafka has none of these.
///
/// A node lists each capability among the supported features of its registration. Controllers of
/// any version store these unchanged. No capability is ever finalized, so none prevents a rollback.
/// The constants' names are stored: do not rename them.
public enum Capability {
  QUEUE_SETTINGS("0.3", "This share group setting"),
  REGIONS("0.3", "A region setting"),
  LINKS("0.3", "A cluster link"),
  LINK_MESH("0.6", "A mesh of links", Nodes.BROKERS),
  CONSENT("0.4", "change.consent.required"),
  TIER_STORE("0.3", "Tiering to tier.store", Nodes.BROKERS),
  INITIAL_OFFSETS("0.6", "Starting groups at offset 0 of added partitions"),
  COMPACTED_MEMBERS("0.6", "Compacting the member records of groups", Nodes.BROKERS),
  REASSIGNMENT_THROTTLES("0.5", ReassignmentThrottles.KEY),
  DYNAMIC_BALANCER("0.7", "Setting balancer.mode at run time", Nodes.CONTROLLERS),
  DISK_REPORTS("0.8", "Reporting disk usage in heartbeats", Nodes.BROKERS),
  ORDERED_QUEUES("0.9", "share.order or share.retry.schedule"),
  SYNCED_WRITES("0.9", "Syncing before the acknowledgement by default", Nodes.BROKERS),
  PREFIX_LIMITS("0.9", "A limit of a prefix", Nodes.CONTROLLERS);

  private enum Nodes {
    ALL,
    BROKERS,
    CONTROLLERS
  }

  /// The first capability of the oldest release that may share a cluster with this one.
  public static final Capability OLDEST_PEER = DISK_REPORTS;

  private static final String PREFIX = "millrace.";

  private final String firstRelease;
  private final String description;
  private final Nodes needed;
  private final String feature = PREFIX + name().toLowerCase(Locale.ROOT);

  Capability(String firstRelease, String description) {
    this(firstRelease, description, Nodes.ALL);
  }

  Capability(String firstRelease, String description, Nodes needed) {
    this.firstRelease = firstRelease;
    this.description = description;
    this.needed = needed;
  }

  /// The supported features for this node's registrations, sorted by name.
  public static Map<String, VersionRange> supportedFeatures(boolean unstable) {
    Map<String, VersionRange> features =
        new TreeMap<>(QuorumFeatures.defaultSupportedFeatureMap(unstable));
    for (Capability capability : values()) {
      features.put(capability.feature, VersionRange.of(0, 1));
    }
    return features;
  }

  /// Whether the broker runs Apache Kafka, or a release that registers no capabilities.
  public static boolean lacksAll(BrokerRegistration broker) {
    return broker.supportedFeatures().keySet().stream().noneMatch(name -> name.startsWith(PREFIX));
  }

  /// Whether a node with these supported features runs a release before that of [#OLDEST_PEER].
  /// Releases without any capability pass for Apache Kafka.
  public static boolean isTooOld(Set<String> features) {
    return !features.contains(OLDEST_PEER.feature)
        && features.stream().anyMatch(name -> name.startsWith(PREFIX));
  }

  public String firstRelease() {
    return firstRelease;
  }

  public boolean isIn(BrokerRegistrationRequestData registration) {
    return registration.features().find(feature) != null;
  }

  public boolean isIn(BrokerRegistration registration) {
    return registration.supportedFeatures().containsKey(feature);
  }

  public boolean isIn(ControllerRegistration registration) {
    return registration.supportedFeatures().containsKey(feature);
  }

  /// An error message if a node lacks this capability. Fenced brokers count, because they may
  /// return.
  ///
  /// @param isVoter excludes former controllers, whose registrations remain in the metadata
  public Optional<String> refusal(MetadataImage image, IntPredicate isVoter) {
    MetadataVersion version = image.features().metadataVersion().orElse(null);
    if (version == null) {
      return Optional.of(description + " is unavailable until this node has loaded the metadata.");
    }
    if (needed != Nodes.BROKERS && !version.isControllerRegistrationSupported()) {
      return Optional.of(
          description + " requires metadata.version 3.7 or later. Run millrace feature upgrade.");
    }
    Set<Integer> lacking = new TreeSet<>();
    for (BrokerRegistration broker : image.cluster().brokers().values()) {
      if (needed != Nodes.CONTROLLERS && !broker.supportedFeatures().containsKey(feature)) {
        lacking.add(broker.id());
      }
    }
    for (ControllerRegistration controller : image.cluster().controllers().values()) {
      if (needed != Nodes.BROKERS && !isIn(controller) && isVoter.test(controller.id())) {
        lacking.add(controller.id());
      }
    }
    return lacking.isEmpty()
        ? Optional.empty()
        : Optional.of(
            description
                + " requires support on all nodes, but nodes "
                + lacking
                + " run Apache Kafka or a release before "
                + firstRelease
                + ". Upgrade or remove them first.");
  }
}
