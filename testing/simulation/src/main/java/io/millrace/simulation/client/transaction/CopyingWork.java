package io.millrace.simulation.client.transaction;

import io.millrace.simulation.audit.GroupLedger;
import io.millrace.simulation.audit.transaction.Transferred;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.group.GroupOffsets;
import io.millrace.simulation.client.group.MemberWork;
import io.millrace.simulation.client.group.Membership;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Consume, transform, produce: each commit is a transaction that copies some more records, and has
/// the group's offsets with it (KIP-447). A transaction that had begun when its partitions were
/// taken away comes to an end all the same, as the group's coordinator will have it.
final class CopyingWork implements MemberWork {

  private static final int MOST_POLLS = 4;
  private static final int ABORTS = 8;

  /// Is told what is read, and what is written for it.
  interface Listener {
    void onCopy(TopicPartition partition, Poll.Read original, Transferred copy);
  }

  /// A partition since it was taken.
  private static final class Held {
    final int generation;
    long position;
    boolean atEnd;

    Held(int generation, long position) {
      this.generation = generation;
      this.position = position;
    }
  }

  private final ClusterClient cluster;
  private final GroupOffsets group;
  private final TransactionalProducer producer;
  private final IsolatedFetch source;
  private final GroupLedger ledger;
  private final Listener listener;
  private final TreeMap<TopicPartition, Held> held = new TreeMap<>(Requests.BY_NAME);

  /// Commits that were asked for; the first one's transaction runs.
  private final ArrayDeque<Copying> commits = new ArrayDeque<>();

  /// Takes what the member was given last, once these have ended: the Java consumer is given
  /// partitions when it polls, and nobody polls in the middle of a transaction.
  private @Nullable Runnable afterCommits;

  CopyingWork(
      ClusterClient cluster,
      GroupOffsets group,
      TransactionalProducer producer,
      IsolatedFetch source,
      GroupLedger ledger,
      Listener listener) {
    this.cluster = cluster;
    this.group = group;
    this.producer = producer;
    this.source = source;
    this.ledger = ledger;
    this.listener = listener;
  }

  @Override
  public void start() {}

  @Override
  public void stop() {}

  @Override
  public List<TopicPartition> held() {
    return List.copyOf(held.keySet());
  }

  /// One that has found nothing to copy may look again and again, for a part of a second each time.
  @Override
  public boolean isCaughtUp() {
    return commits.stream().allMatch(one -> one.positions.isEmpty())
        && held.values().stream().allMatch(one -> one.atEnd);
  }

  /// The application counts what the producer asks.
  @Override
  public long requests() {
    return 0;
  }

  @Override
  public String toString() {
    return (commits.isEmpty() ? "copied " : "copying ") + held.keySet();
  }

  @Override
  public void take(
      Collection<TopicPartition> partitions, Membership member, Consumer<Errors> then) {
    if (!commits.isEmpty()) {
      afterCommits = () -> take(partitions, member, then);
      return;
    }
    group.take(
        partitions,
        member,
        ledger,
        (error, offsets) -> {
          if (error == Errors.NONE) {
            offsets.forEach((partition, offset) ->
                held.put(partition, new Held(member.generation(), Math.max(0, offset))));
          }
          then.accept(error);
        });
  }

  @Override
  public void giveUp(Collection<TopicPartition> partitions) {
    partitions.forEach(held::remove);
  }

  @Override
  public void commit(Membership member, Consumer<Errors> then) {
    commits.add(new Copying(member, then));
    if (commits.size() == 1) {
      commits.getFirst().begin();
    }
  }

  /// One transaction, or none where there is nothing to copy.
  private final class Copying {

    private final Membership member;
    private final Consumer<Errors> then;
    private final TreeMap<TopicPartition, Held> partitions = new TreeMap<>(Requests.BY_NAME);
    private final TreeMap<TopicPartition, Long> positions = new TreeMap<>(Requests.BY_NAME);
    private int polls = 1 + cluster.random().nextInt(MOST_POLLS);
    private int transaction;
    private int records;

    Copying(Membership member, Consumer<Errors> then) {
      this.member = member;
      this.then = then;
    }

    void begin() {
      partitions.putAll(held);
      poll();
    }

    private void poll() {
      if (polls == 0 || partitions.isEmpty()) {
        write();
        return;
      }
      polls--;
      List<TopicPartition> all = List.copyOf(partitions.keySet());
      TopicPartition partition = all.get(cluster.random().nextInt(all.size()));
      Held from = Requests.present(partitions.get(partition));
      source.poll(
          partition,
          positions.getOrDefault(partition, from.position),
          poll -> {
            if (copy(from, poll)) {
              poll();
            } else {
              write();
            }
          });
    }

    private boolean copy(Held of, @Nullable Poll poll) {
      if (poll == null) {
        return false;
      }
      of.atEnd = poll.isAtEnd();
      if (poll.next() == poll.from()) {
        return false;
      }
      if (positions.isEmpty()) {
        transaction = producer.begin();
      }
      positions.put(poll.partition(), poll.next());
      ledger.seen(poll.partition(), poll.next());
      List<Transferred> copies = new ArrayList<>();
      for (Poll.Read original : poll.committed()) {
        Transferred copy = new Transferred(cluster.name(), transaction, records++);
        listener.onCopy(poll.partition(), original, copy);
        copies.add(copy);
      }
      if (!copies.isEmpty()) {
        producer.send(poll.partition().partition(), copies);
      }
      return true;
    }

    private void write() {
      if (positions.isEmpty()) {
        finish(Errors.NONE);
        return;
      }
      producer.flush(written -> {
        if (written) {
          commitOffsets();
        } else {
          end(false, Errors.NONE);
        }
      });
    }

    private void commitOffsets() {
      Map<Integer, Long> offsets = new TreeMap<>();
      positions.forEach((partition, offset) -> {
        offsets.put(partition.partition(), offset);
        ledger.committing(generation(partition), partition, offset);
      });
      producer.commitOffsets(
          group,
          member,
          offsets,
          error ->
              end(
                  error == Errors.NONE && cluster.random().nextInt(ABORTS) > 0,
                  // That is no business of the group's.
                  TransactionalProducer.isFenced(error) ? Errors.NONE : error));
    }

    private int generation(TopicPartition partition) {
      return Requests.present(partitions.get(partition)).generation;
    }

    private void end(boolean commit, Errors error) {
      producer.end(
          commit,
          () -> {
            positions.forEach((partition, offset) -> {
              ledger.answered(generation(partition), partition, offset, commit);
              Held of = Requests.present(partitions.get(partition));
              if (commit) {
                of.position = offset;
              } else {
                of.atEnd = false;
              }
            });
            finish(error);
          });
    }

    private void finish(Errors error) {
      commits.remove();
      Copying next = commits.peek();
      then.accept(error);
      if (next != null) {
        next.begin();
      }
      Runnable waiting = afterCommits;
      if (commits.isEmpty() && waiting != null) {
        afterCommits = null;
        waiting.run();
      }
    }
  }
}
