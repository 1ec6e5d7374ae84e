package org.apache.kafka.controller;

import io.millrace.peer.WireTags;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// Restores a SCRAM credential from its stored keys. Kafka's request needs the salted password,
/// which no cluster keeps.
///
/// The record travels in tagged field 10005 of an otherwise empty AlterUserScramCredentials
/// request. Other controllers ignore the field and return no result.
public final class RestoredUsers {
  private static final short VERSION = 0;

  private RestoredUsers() {}

  public static byte[] encode(UserScramCredentialRecord credential) {
    return Utils.toArray(MessageUtil.toByteBufferAccessor(credential, VERSION).buffer());
  }

  /// @param credential from [#encode]
  public static AlterUserScramCredentialsRequestData request(byte[] credential) {
    var request = new AlterUserScramCredentialsRequestData();
    request.unknownTaggedFields().add(new RawTaggedField(WireTags.RESTORED_USER, credential));
    return request;
  }

  public static boolean isIn(AlterUserScramCredentialsRequestData request) {
    return request.unknownTaggedFields().size() == 1
        && request.unknownTaggedFields().getFirst().tag() == WireTags.RESTORED_USER;
  }

  /// Applies Kafka's validation to the name, mechanism and iterations. Any thread.
  public static CompletableFuture<AlterUserScramCredentialsResponseData> write(
      Controller controller,
      ControllerRequestContext context,
      AlterUserScramCredentialsRequestData request) {
    UserScramCredentialRecord credential = decode(request.unknownTaggedFields().getFirst().data());
    var equivalent =
        new AlterUserScramCredentialsRequestData()
            .setUpsertions(
                List.of(
                    new ScramCredentialUpsertion()
                        .setName(credential.name())
                        .setMechanism(credential.mechanism())
                        .setIterations(credential.iterations())
                        .setSalt(credential.salt())
                        .setSaltedPassword(credential.storedKey())));
    var quorum = (QuorumController) controller;
    return quorum.appendWriteEvent(
        "restoreUser",
        context.deadlineNs(),
        () -> {
          var features = RestoredTopics.part(quorum, "featureControl", FeatureControlManager.class);
          var checked =
              RestoredTopics.part(quorum, "scramControlManager", ScramControlManager.class)
                  .alterCredentials(equivalent, features.metadataVersionOrThrow());
          return checked.records().isEmpty()
              ? checked
              : ControllerResult.atomicOf(
                  List.of(new ApiMessageAndVersion(credential, VERSION)), checked.response());
        });
  }

  private static UserScramCredentialRecord decode(byte[] bytes) {
    try {
      return new UserScramCredentialRecord(new ByteBufferAccessor(ByteBuffer.wrap(bytes)), VERSION);
    } catch (RuntimeException e) {
      throw new InvalidRequestException("Malformed credential.", e);
    }
  }
}
