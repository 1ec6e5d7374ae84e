package io.millrace.replication.hosted;

import io.millrace.replication.state.RoleChange;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes into the node's log which partitions this broker begins or ends to lead and to follow,
/// and since which epoch and offset.
///
/// One failover may change thousands of partitions. The changes of one metadata image are therefore
/// gathered: up to [#MOST_LINES] of a kind get a line each. Of more, one line has the epochs and
/// names the partitions of each topic; the lines of single partitions are written at DEBUG.
///
/// A monitor; any thread.
public final class RoleLog {

  static final int MOST_LINES = 5;

  private static final int MOST_TOPICS = 50;
  private static final Logger LOG = LoggerFactory.getLogger(RoleLog.class);

  private final List<RoleChange> gathered = new ArrayList<>();
  private int gathering;

  /// Gathers the changes that `step` makes, and those that others make meanwhile.
  public void during(Runnable step) {
    synchronized (this) {
      gathering++;
    }
    try {
      step.run();
    } finally {
      List<RoleChange> changes = List.of();
      synchronized (this) {
        gathering--;
        if (gathering == 0) {
          changes = List.copyOf(gathered);
          gathered.clear();
        }
      }
      write(changes);
    }
  }

  public void add(RoleChange change) {
    synchronized (this) {
      if (gathering > 0) {
        gathered.add(change);
        return;
      }
    }
    LOG.info("{}", change);
  }

  private static void write(List<RoleChange> changes) {
    List<List<RoleChange>> kinds = new ArrayList<>();
    for (RoleChange change : changes) {
      kindOf(change, kinds).add(change);
    }
    for (List<RoleChange> alike : kinds) {
      if (alike.size() <= MOST_LINES) {
        alike.forEach(change -> LOG.info("{}", change));
      } else {
        LOG.info("{}", inOneLine(alike));
        if (LOG.isDebugEnabled()) {
          alike.forEach(change -> LOG.debug("{}", change));
        }
      }
    }
  }

  /// There is about one kind for each broker, so a search costs less than a key for each change.
  private static List<RoleChange> kindOf(RoleChange change, List<List<RoleChange>> kinds) {
    for (List<RoleChange> alike : kinds) {
      RoleChange first = alike.getFirst();
      if (first.to().equals(change.to()) && first.reason().equals(change.reason())) {
        return alike;
      }
    }
    kinds.add(new ArrayList<>());
    return kinds.getLast();
  }

  /// Such as `14 partitions become leader in epochs 3 to 7, broker 1 is elected: orders 0-11 14,
  /// payments 3`.
  ///
  /// @param alike changes to the same role for the same reason
  static String inOneLine(List<RoleChange> alike) {
    int first = alike.getFirst().epoch();
    int last = first;
    for (RoleChange change : alike) {
      first = Math.min(first, change.epoch());
      last = Math.max(last, change.epoch());
    }
    return alike.size()
        + " partitions become "
        + alike.getFirst().to()
        + (first == last ? " in epoch " + first : " in epochs " + first + " to " + last)
        + ", "
        + alike.getFirst().reason()
        + ": "
        + byTopic(alike);
  }

  private static String byTopic(List<RoleChange> changes) {
    Map<String, BitSet> topics = new TreeMap<>();
    for (RoleChange change : changes) {
      topics
          .computeIfAbsent(change.partition().topic(), _ -> new BitSet())
          .set(change.partition().partition());
    }
    StringBuilder text = new StringBuilder();
    int named = 0;
    for (Map.Entry<String, BitSet> topic : topics.entrySet()) {
      if (named == MOST_TOPICS) {
        return text.append(" and ").append(topics.size() - named).append(" more topics").toString();
      }
      text.append(named++ == 0 ? "" : ", ").append(topic.getKey());
      ranges(topic.getValue(), text);
    }
    return text.toString();
  }

  private static void ranges(BitSet partitions, StringBuilder into) {
    for (int first = partitions.nextSetBit(0); first >= 0; ) {
      int last = partitions.nextClearBit(first) - 1;
      into.append(' ').append(first);
      if (last > first) {
        into.append('-').append(last);
      }
      first = partitions.nextSetBit(last + 1);
    }
  }
}
