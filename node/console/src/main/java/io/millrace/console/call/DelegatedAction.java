package io.millrace.console.call;

import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;

/// A read or write of records that the console performs for a user with the node's credentials.
///
/// @param api the request that a Kafka client would send
/// @param permission the required ACL on the topic
/// @param detail for the audit event
public record DelegatedAction(ApiKeys api, AclOperation permission, String topic, String detail) {

  public static DelegatedAction produce(String topic, String detail) {
    return new DelegatedAction(ApiKeys.PRODUCE, AclOperation.WRITE, topic, detail);
  }

  public static DelegatedAction readUnmasked(String topic) {
    return new DelegatedAction(ApiKeys.FETCH, AclOperation.ALL, topic, "read unmasked");
  }

  boolean isChange() {
    return api != ApiKeys.FETCH;
  }
}
