package io.millrace.security;

import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/// The rights that a test gives to its clients.
@FunctionalInterface
public interface Rights {

  /// @param name of the resource; empty where any of its type will do
  boolean allow(AclOperation operation, ResourceType type, String name);

  static Authorization of(Rights rights) {
    return new Authorization() {
      @Override
      public boolean allows(
          Caller caller, AclOperation operation, ResourceType type, String name, Refusal refusal) {
        return rights.allow(operation, type, name);
      }

      @Override
      public boolean allowsOnAny(Caller caller, AclOperation operation, ResourceType type) {
        return rights.allow(operation, type, "");
      }
    };
  }
}
