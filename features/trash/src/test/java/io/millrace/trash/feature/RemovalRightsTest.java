package io.millrace.trash.feature;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.trash.TrashEntry;
import io.millrace.admin.trash.UndoReference.Part;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import io.millrace.spi.management.OperationContext;
import io.millrace.trash.LogExtent;
import io.millrace.trash.TopicPolicy;
import io.millrace.trash.TrashCause;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemovalRightsTest {

  @ParameterizedTest
  @CsvSource({
    "TRIM, DELETE on TOPIC",
    "TOPIC_DELETION, DELETE on TOPIC",
    "MISSED_DELETION, DELETE on TOPIC",
    "RETENTION, DELETE on TOPIC + ALTER_CONFIGS on TOPIC",
    "RETENTION, DELETE on TOPIC + ALTER_CONFIGS on CLUSTER",
    "COMPACTION, DELETE on TOPIC + ALTER_CONFIGS on TOPIC",
    "UNCLEAN_ELECTION, ALTER on CLUSTER",
    "CORRUPTION, ALTER on CLUSTER",
    "CONFLICT, ALTER on CLUSTER",
    "REMOTE_CONFLICT, ALTER on CLUSTER"
  })
  void recordsNeedTheRightsOfTheirRemoval(TrashCause cause, String rights) {
    assertNeeds(records(cause), List.of(rights.split(" \\+ ")));
  }

  @Test
  void deletedOffsetsNeedDeleteOnTheGroup() {
    assertNeeds(offsets(SavedOffsets.Cause.GROUP_DELETION), List.of("DELETE on GROUP"));
    assertNeeds(offsets(SavedOffsets.Cause.OFFSET_DELETION), List.of("DELETE on GROUP"));
    assertNeeds(offsets(SavedOffsets.Cause.OFFSET_RESET), List.of());
  }

  private static void assertNeeds(Survey.Found found, List<String> rights) {
    RemovalRights.require(userWith(rights), found);
    for (String missing : rights) {
      List<String> others = new ArrayList<>(rights);
      others.remove(missing);
      assertThatThrownBy(() -> RemovalRights.require(userWith(others), found))
          .isInstanceOf(AuthorizationException.class);
    }
  }

  private static Survey.Found records(TrashCause cause) {
    var copy =
        new LogCopy(
            1,
            "item",
            new TopicPartition("payments", 0),
            "id",
            cause,
            false,
            0,
            0,
            0,
            TopicPolicy.Definition.UNKNOWN,
            new LogExtent(0, 1, 1, 1, new TreeMap<>()),
            0,
            true,
            false,
            null);
    var entry = new TrashEntry("1", TrashEntry.TOPIC, "payments", "", 0, null, 0, List.of());
    return new Survey.Found(
        entry, Survey.partOf(cause), "id", copy.topic(), List.of(copy), List.of());
  }

  private static Survey.Found offsets(SavedOffsets.Cause cause) {
    var saved =
        new SavedOffsets("1", cause, SavedOffsets.Origin.OPERATOR, "billing", 0, List.of(), 0);
    var entry = new TrashEntry("1", TrashEntry.GROUP, "billing", "", 0, null, 0, List.of());
    return new Survey.Found(
        entry, Part.OFFSETS, "", TopicPolicy.Definition.UNKNOWN, List.of(), List.of(saved));
  }

  /// The user may also read, write and create everything.
  private static OperationContext userWith(List<String> rights) {
    var usual = Set.of(AclOperation.READ, AclOperation.WRITE, AclOperation.CREATE);
    var authorization =
        new Authorization() {
          @Override
          public boolean allows(
              Caller caller,
              AclOperation operation,
              ResourceType type,
              String name,
              Refusal refusal) {
            return allowsOnAny(caller, operation, type);
          }

          @Override
          public boolean allowsOnAny(Caller caller, AclOperation operation, ResourceType type) {
            return usual.contains(operation) || rights.contains(operation + " on " + type);
          }
        };
    var caller =
        new Caller(
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            KafkaPrincipal.ANONYMOUS,
            new ListenerName("CLIENTS"),
            SecurityProtocol.PLAINTEXT,
            InetAddress.getLoopbackAddress(),
            "test",
            ClientInformation.EMPTY);
    return new OperationContext(caller, authorization, Set.of());
  }
}
