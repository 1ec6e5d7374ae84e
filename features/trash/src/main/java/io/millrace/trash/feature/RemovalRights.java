package io.millrace.trash.feature;

import io.millrace.spi.management.OperationContext;
import io.millrace.trash.TrashCause;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/// The rights that an entry's removal needed. Its restore needs them too, because Read may have
/// been granted after the removal, and so only for the records that remained.
final class RemovalRights {

  private RemovalRights() {}

  /// @throws org.apache.kafka.common.errors.AuthorizationException naming a missing ACL
  static void require(OperationContext context, Survey.Found found) {
    String name = found.entry().name();
    switch (found.part()) {
      case WHOLE -> context.require(AclOperation.DELETE, ResourceType.TOPIC, name);
      case HEAD -> {
        // An entry keeps its first cause, so that of a cleanup may also hold later trims.
        context.require(AclOperation.DELETE, ResourceType.TOPIC, name);
        if (found.copies().stream().noneMatch(it -> it.cause() == TrashCause.TRIM)
            && !context.may(
                AclOperation.ALTER_CONFIGS, ResourceType.CLUSTER, Resource.CLUSTER_NAME)) {
          context.require(AclOperation.ALTER_CONFIGS, ResourceType.TOPIC, name);
        }
      }
      // The right of an unclean election. It also covers truncations that nobody has asked for.
      case TAIL -> context.require(AclOperation.ALTER, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
      case OFFSETS -> {
        if (found.saved().getFirst().cause() != SavedOffsets.Cause.OFFSET_RESET) {
          context.require(AclOperation.DELETE, ResourceType.GROUP, name);
        }
      }
    }
  }
}
