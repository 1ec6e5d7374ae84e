package io.millrace.peer;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.junit.jupiter.api.Test;

class GroupOffsetsTest {
  private static final List<String> GROUPS =
      IntStream.range(0, 1_001).mapToObj(i -> "group-" + i).toList();

  private final List<OffsetFetchRequestData> requests = new ArrayList<>();

  @Test
  void manyGroupsAreReadInBatches() {
    List<String> read = new ArrayList<>();

    var done =
        GroupOffsets.read(
            this::respond, GroupOffsets.Kind.STABLE, GROUPS, it -> read.add(it.group()));

    assertThat(done).isCompleted();
    assertThat(read).isEqualTo(GROUPS);
    assertThat(requests).extracting(it -> it.groups().size()).containsExactly(500, 500, 1);
    assertThat(requests).allMatch(OffsetFetchRequestData::requireStable);
  }

  @Test
  void anErrorThatTheCallerRejectsEndsTheRead() {
    var done =
        GroupOffsets.read(
            this::respond, GroupOffsets.Kind.COMMITTED, GROUPS, it -> it.error().maybeThrow());

    assertThat(Errors.forException(done.exceptionNow())).isEqualTo(Errors.NOT_COORDINATOR);
    assertThat(requests).hasSize(1);
  }

  @Test
  void bothTypesOfGroupReportMembersWithTheSameError() {
    var commit =
        new OffsetCommitResponse(Map.of(new TopicPartition("orders", 0), Errors.UNKNOWN_MEMBER_ID));
    var share =
        new AlterShareGroupOffsetsResponseData().setErrorCode(Errors.NON_EMPTY_GROUP.code());

    assertThat(GroupOffsets.resetErrors(commit.data())).containsExactly(Errors.NON_EMPTY_GROUP);
    assertThat(GroupOffsets.resetErrors(share)).containsExactly(Errors.NON_EMPTY_GROUP);
  }

  private CompletableFuture<ApiMessage> respond(ApiMessage request) {
    requests.add((OffsetFetchRequestData) request);
    var response = new OffsetFetchResponseData();
    for (var group : requests.getLast().groups()) {
      response
          .groups()
          .add(
              new OffsetFetchResponseGroup()
                  .setGroupId(group.groupId())
                  .setErrorCode(Errors.NOT_COORDINATOR.code()));
    }
    return completedFuture(response);
  }
}
