package io.millrace.tiering.lead;

import io.millrace.tiering.read.Chain;
import io.millrace.tiering.read.TierView;
import io.millrace.tiering.store.transfer.Call;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.metadata.PartitionRegistration;

/// Looks for the offsets of a gap on the disks of the other replicas. The leader may have lost a
/// segment before its upload, together with all local evidence of it.
record ReplicaSearch(Reign reign) {
  /// @param to exclusive
  record Gap(long from, long to) {
    /// The gap that is closest to the local segments.
    static Gap lastOf(TierView view) {
      long to = view.localStartOffset();
      List<Chain.Link> links = view.chain().links();
      if (!links.isEmpty()) {
        to = Math.max(to, links.getLast().to());
      }
      for (Chain.Link link : links.reversed()) {
        if (link.to() < to) {
          return new Gap(link.to(), to);
        }
        to = link.from();
      }
      return new Gap(view.log().logStartOffset(), to);
    }
  }

  /// The local offsets of one replica.
  record Holder(int broker, long start, long end) {}

  /// Fails if a replica does not respond and no other has the whole gap.
  ///
  /// @return the replica that has most offsets up to the gap's end
  Call<Optional<Holder>> find(Gap gap) {
    TopicIdPartition id = reign.partition().id();
    PartitionRegistration state =
        reign.catalog().image().topics().getPartition(id.topicId(), id.partition());
    List<Integer> others =
        state == null
            ? List.of()
            : IntStream.of(state.replicas)
                .filter(broker -> broker != reign.host().brokerId())
                .boxed()
                .toList();
    List<Holder> responses = new ArrayList<>();
    Call<Boolean> all = Call.of(true);
    for (int broker : others) {
      all =
          all.flatMap(
              _ -> describe(broker).map(responses::add).recover(IOException.class, Call.of(false)));
    }
    return all.flatMap(_ ->
        then -> {
          Optional<Holder> best =
              responses.stream()
                  .filter(it -> it.start < gap.to && it.end >= gap.to)
                  .min(Comparator.comparingLong(Holder::start));
          if (responses.size() == others.size()
              || best.filter(it -> it.start <= gap.from).isPresent()) {
            then.onDone(best);
          } else {
            then.onFailed(
                new IOException(
                    "offsets %d to %d may exist only on a replica that does not respond. Start all of the brokers %s, or give the offsets up with millrace topic trim"
                        .formatted(gap.from, gap.to - 1, others)));
          }
        });
  }

  private Call<Holder> describe(int broker) {
    return offset(broker, ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP)
        .flatMap(start ->
            offset(broker, ListOffsetsRequest.LATEST_TIMESTAMP)
                .map(end -> new Holder(broker, start, end)));
  }

  private Call<Long> offset(int broker, long timestamp) {
    return then ->
        reign
            .catalog()
            .replicaOffset(
                broker,
                reign.partition().topicPartition(),
                timestamp,
                reign.then(then::onDone, then));
  }
}
