package io.millrace.metadata.config;

import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.table.TableRegistry;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.ControllerRegistration;

/// A controller without support for links drops their tables, so it must not become the leader.
public final class LinkSupport {
  private LinkSupport() {}

  /// Fails if the cluster has link state, unless the new voter has registered its support.
  public static ApiError checkVoter(MetadataImage image, int nodeId) {
    if (TableRegistry.LINKS.isEmpty(image)
        && TableRegistry.LEASED.isEmpty(image)
        && !LinkedTopic.anyIsReadOnly(image)) {
      return ApiError.NONE;
    }
    ControllerRegistration registration = image.cluster().controllers().get(nodeId);
    if (registration == null) {
      return new ApiError(
          Errors.REQUEST_TIMED_OUT,
          "Controller "
              + nodeId
              + " has not registered yet, so its support for cluster links is unknown.");
    }
    if (!Capability.LINKS.isIn(registration)) {
      return new ApiError(
          Errors.INVALID_REQUEST,
          "Controller "
              + nodeId
              + " cannot become a voter: it does not support cluster links and would drop their state. Upgrade it.");
    }
    return ApiError.NONE;
  }
}
