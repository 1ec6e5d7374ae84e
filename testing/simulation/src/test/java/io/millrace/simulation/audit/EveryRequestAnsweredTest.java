package io.millrace.simulation.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EveryRequestAnsweredTest {

  private static final long MS = 1_000_000L;

  private long nowNanos;
  private long lagNanos;
  private long disturbedNanos = -1;
  private final EveryRequestAnswered judge =
      new EveryRequestAnswered(
          () -> nowNanos,
          new EveryRequestAnswered.Reach() {
            @Override
            public boolean isSound(String host, long sinceNanos) {
              return disturbedNanos < sinceNanos;
            }

            @Override
            public long clockLagNanos(String host) {
              return lagNanos;
            }
          });
  private int freezes;
  private final EveryRequestAnswered.Conversation conversation =
      judge.with("reader", "n1", () -> freezes);

  @BeforeEach
  void connect() {
    conversation.called();
  }

  @Test
  void aNodeThatServesAnswers() {
    conversation.sent(ApiKeys.METADATA, new MetadataRequestData());
    nowNanos += 3_000 * MS;
    assertThatThrownBy(conversation::givenUp)
        .isInstanceOf(InvariantBroken.class)
        .hasMessageContaining("n1 has not answered for 3000 ms reader: METADATA");
  }

  @Test
  void aRequestMayWaitAsLongAsItSays() {
    conversation.sent(ApiKeys.PRODUCE, new ProduceRequestData().setTimeoutMs(3_000));
    nowNanos += 3_000 * MS;
    conversation.givenUp();
  }

  @Test
  void itsTimeBeginsWithTheAnswerBefore() {
    conversation.sent(ApiKeys.PRODUCE, new ProduceRequestData().setTimeoutMs(3_000));
    conversation.sent(ApiKeys.METADATA, new MetadataRequestData());
    nowNanos += 3_000 * MS;
    conversation.answered();
    conversation.givenUp();
  }

  @Test
  void aDisturbanceExplainsSilence() {
    conversation.sent(ApiKeys.METADATA, new MetadataRequestData());
    nowNanos += 3_000 * MS;
    disturbedNanos = nowNanos;
    conversation.givenUp();
  }

  @Test
  void whoWasFrozenDoesNotKnowWhoWasSilent() {
    conversation.sent(ApiKeys.METADATA, new MetadataRequestData());
    nowNanos += 3_000 * MS;
    freezes++;
    conversation.givenUp();
    conversation.sent(ApiKeys.METADATA, new MetadataRequestData());
    nowNanos += 3_000 * MS;
    assertThatThrownBy(conversation::givenUp).isInstanceOf(InvariantBroken.class);
  }

  @Test
  void coordinatorsMayWaitForOthersUntilAllIsHealed() {
    conversation.sent(ApiKeys.OFFSET_FETCH, new OffsetFetchRequestData());
    nowNanos += 3_000 * MS;
    conversation.givenUp();

    judge.healed();
    conversation.sent(ApiKeys.OFFSET_FETCH, new OffsetFetchRequestData());
    nowNanos += 3_000 * MS;
    assertThatThrownBy(conversation::givenUp).isInstanceOf(InvariantBroken.class);
  }

  @Test
  void aNodeDoesNotHangUpInsteadOfAnswering() {
    conversation.closed();
    conversation.sent(ApiKeys.METADATA, new MetadataRequestData());
    assertThatThrownBy(conversation::closed)
        .isInstanceOf(InvariantBroken.class)
        .hasMessageContaining("has closed the connection instead of answering");
  }

  @Test
  void aClientThatHangsUpDoesNotBlameTheNode() {
    conversation.givenUp();
    conversation.sent(ApiKeys.METADATA, new MetadataRequestData());
    assertThatCode(conversation::closed).doesNotThrowAnyException();
  }

  @Test
  void aThrottleTimeIsCountedByTheClockOfTheNode() {
    conversation.throttled(15_000 * MS);
    nowNanos += 15_000 * MS;
    lagNanos += 200 * MS;
    conversation.sent(ApiKeys.METADATA, new MetadataRequestData());
    nowNanos += 230 * MS;
    assertThat(conversation.answered()).isEqualTo(30 * MS);

    conversation.sent(ApiKeys.METADATA, new MetadataRequestData());
    nowNanos += 230 * MS;
    assertThat(conversation.answered()).isEqualTo(230 * MS);
  }

  @Test
  void whoWasSentWhatItCannotAnswerMayHangUp() {
    conversation.sent(ApiKeys.METADATA, new MetadataRequestData());
    conversation.sentUnanswered();
    conversation.closed();
    conversation.called();
    conversation.sent(ApiKeys.METADATA, new MetadataRequestData());
    assertThatThrownBy(conversation::closed).isInstanceOf(InvariantBroken.class);
  }
}
