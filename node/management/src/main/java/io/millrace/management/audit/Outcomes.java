package io.millrace.management.audit;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.message.UnregisterControllerResponseData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// What became of changes, as answers tell it.
final class Outcomes {
  private Outcomes() {}

  /// The requested changes with their results.
  static List<AuditedChange> done(List<AuditedChange> asked, ApiMessage response) {
    List<AuditedChange> told = changes(response);
    if (told != null) {
      return told;
    }
    Errors whole = whole(response);
    Map<String, Errors> errors = byName(response);
    List<Errors> inOrder = inOrder(response);
    List<AuditedChange> done = new ArrayList<>();
    for (int i = 0; i < asked.size(); i++) {
      AuditedChange change =
          response instanceof CreateTopicsResponseData r
              ? UnreviewedChanges.withSize(asked.get(i), r)
              : asked.get(i);
      Errors error =
          i < inOrder.size()
              ? inOrder.get(i)
              : errors.getOrDefault(String.valueOf(change.name()), whole);
      done.add(change.with(error));
    }
    return done;
  }

  /// Changes that the answer names better than the request. Null where the request does.
  private static @Nullable List<AuditedChange> changes(ApiMessage response) {
    return switch (response) {
      case DeleteTopicsResponseData r ->
          r.responses().stream()
              .map(it ->
                  new AuditedChange(
                      "TOPIC",
                      it.name() == null ? it.topicId().toString() : it.name(),
                      null,
                      Errors.forCode(it.errorCode())))
              .toList();
      case DeleteAclsResponseData r ->
          r.filterResults().stream().flatMap(it -> acls(it).stream()).toList();
      default -> null;
    };
  }

  private static List<AuditedChange> acls(DeleteAclsResponseData.DeleteAclsFilterResult result) {
    if (result.errorCode() != Errors.NONE.code()) {
      return List.of(new AuditedChange("ACL", null, null, Errors.forCode(result.errorCode())));
    }
    return result.matchingAcls().stream()
        .map(acl ->
            new AuditedChange(
                ResourceType.fromCode(acl.resourceType()).name(),
                acl.resourceName(),
                UnreviewedChanges.acl(
                    acl.permissionType(),
                    acl.operation(),
                    acl.principal(),
                    acl.host(),
                    acl.patternType()),
                Errors.forCode(acl.errorCode())))
        .toList();
  }

  /// One for each thing that was asked for, where the answer keeps the order and no names.
  private static List<Errors> inOrder(ApiMessage response) {
    return switch (response) {
      case CreateAclsResponseData r ->
          r.results().stream().map(it -> Errors.forCode(it.errorCode())).toList();
      case AlterClientQuotasResponseData r ->
          r.entries().stream().map(it -> Errors.forCode(it.errorCode())).toList();
      default -> List.of();
    };
  }

  /// The error of a whole request.
  private static Errors whole(ApiMessage response) {
    return Errors.forCode(
        switch (response) {
          case AddRaftVoterResponseData r -> r.errorCode();
          case AlterPartitionReassignmentsResponseData r -> r.errorCode();
          case CreateDelegationTokenResponseData r -> r.errorCode();
          case ElectLeadersResponseData r -> r.errorCode();
          case ExpireDelegationTokenResponseData r -> r.errorCode();
          case AlterShareGroupOffsetsResponseData r -> r.errorCode();
          case DeleteShareGroupOffsetsResponseData r -> r.errorCode();
          case OffsetDeleteResponseData r -> r.errorCode();
          case OffsetCommitResponseData r ->
              (short) first(r.topics(), it -> first(it.partitions(), p -> p.errorCode()));
          case RemoveRaftVoterResponseData r -> r.errorCode();
          case RenewDelegationTokenResponseData r -> r.errorCode();
          case UnregisterBrokerResponseData r -> r.errorCode();
          case UnregisterControllerResponseData r -> r.errorCode();
          case UpdateFeaturesResponseData r -> r.errorCode();
          default -> Errors.NONE.code();
        });
  }

  /// The errors of single resources.
  private static Map<String, Errors> byName(ApiMessage response) {
    return switch (response) {
      case CreateTopicsResponseData r -> named(r.topics(), it -> it.name(), it -> it.errorCode());
      case CreatePartitionsResponseData r ->
          named(r.results(), it -> it.name(), it -> it.errorCode());
      case AlterConfigsResponseData r ->
          named(r.responses(), it -> it.resourceName(), it -> it.errorCode());
      case IncrementalAlterConfigsResponseData r ->
          named(r.responses(), it -> it.resourceName(), it -> it.errorCode());
      case AlterUserScramCredentialsResponseData r ->
          named(r.results(), it -> it.user(), it -> it.errorCode());
      case DeleteGroupsResponseData r ->
          named(r.results(), it -> it.groupId(), it -> it.errorCode());
      case DeleteRecordsResponseData r ->
          named(r.topics(), it -> it.name(), it -> first(it.partitions(), p -> p.errorCode()));
      case AlterPartitionReassignmentsResponseData r when r.errorCode() == 0 ->
          named(r.responses(), it -> it.name(), it -> first(it.partitions(), p -> p.errorCode()));
      case ElectLeadersResponseData r when r.errorCode() == 0 ->
          named(
              r.replicaElectionResults(),
              it -> it.topic(),
              it -> first(it.partitionResult(), p -> p.errorCode()));
      default -> Map.of();
    };
  }

  private static <T> Map<String, Errors> named(
      Collection<T> items, Function<T, String> name, ToIntFunction<T> error) {
    Map<String, Errors> errors = new HashMap<>();
    items.forEach(it -> errors.put(name.apply(it), Errors.forCode((short) error.applyAsInt(it))));
    return errors;
  }

  /// The first error among several partitions.
  private static <T> int first(Collection<T> partitions, ToIntFunction<T> error) {
    for (T partition : new ArrayList<>(partitions)) {
      int code = error.applyAsInt(partition);
      if (code != Errors.NONE.code()) {
        return code;
      }
    }
    return Errors.NONE.code();
  }
}
