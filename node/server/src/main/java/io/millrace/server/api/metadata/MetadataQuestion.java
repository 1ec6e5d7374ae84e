package io.millrace.server.api.metadata;

import io.millrace.network.request.wire.MalformedRequestException;
import io.millrace.network.request.wire.WireReader;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.MetadataRequestData;
import org.jspecify.annotations.Nullable;

/// A Metadata request whose topics stay bytes until they are looked at.
public final class MetadataQuestion extends MetadataRequestData {

  private static final int FIRST_WITH_NULL = 1;
  private static final int FIRST_WITH_CREATION = 4;
  private static final int FIRST_WITH_OPERATIONS = 8;
  private static final int FIRST_FLEXIBLE = 9;
  private static final int LAST_WITH_CLUSTER_OPERATIONS = 10;

  private final @Nullable AskedTopics asked;

  private MetadataQuestion(@Nullable AskedTopics asked) {
    this.asked = asked;
    setTopics(asked);
  }

  /// Reads the body that `bytes` is at.
  static MetadataQuestion read(ByteBuffer bytes, short version) {
    WireReader in = new WireReader().reset(bytes, bytes.position(), bytes.remaining());
    int count = in.arrayLength(version >= FIRST_FLEXIBLE, 2);
    if (count < 0 && version < FIRST_WITH_NULL) {
      throw new MalformedRequestException("no list of topics");
    }
    MetadataQuestion question =
        new MetadataQuestion(count < 0 ? null : new AskedTopics(in, version, count));
    question.setAllowAutoTopicCreation(version < FIRST_WITH_CREATION || in.int8() != 0);
    if (version >= FIRST_WITH_OPERATIONS) {
      question.setIncludeClusterAuthorizedOperations(
          version <= LAST_WITH_CLUSTER_OPERATIONS && in.int8() != 0);
      question.setIncludeTopicAuthorizedOperations(in.int8() != 0);
    }
    if (version >= FIRST_FLEXIBLE) {
      in.skipTaggedFields();
    }
    return question;
  }

  /// The same as [#topics]; null for all topics.
  @Nullable AskedTopics asked() {
    return asked;
  }
}
