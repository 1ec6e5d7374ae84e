package io.millrace.console.group;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.group.GroupProgress;
import io.millrace.admin.report.KeyOrderStatus;
import io.millrace.admin.report.ShareRetention;
import io.millrace.admin.text.Redaction;
import io.millrace.admin.text.ShellCommand;
import io.millrace.console.call.Call;
import io.millrace.console.call.Coverage;
import io.millrace.console.call.Routes;
import io.millrace.console.call.Visitor;
import io.millrace.console.figures.Flow;
import io.millrace.console.figures.History;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The calls `groups` and `group`: what a visitor may see of them.
///
/// @param masksKeys whether the console hides the keys of a topic
public record GroupCalls(GroupWatch watch, Predicate<String> masksKeys) {

  private static final long NOTABLE_MS = 10_000;
  private static final int MOST_ROWS = 1_000;

  public void addTo(Routes routes) {
    routes.get("groups", this::list).get("group", this::one);
  }

  record Groups(int total, int behind, boolean complete, List<GroupRow> rows, Coverage coverage) {}

  record Group(
      String id,
      String state,
      String kind,
      String headline,
      @Nullable String reason,
      @Nullable String remedy,
      @Nullable Long since,
      String behind,
      boolean complete,
      Flow flow,
      List<GroupView.Member> members,
      List<GroupView.Place> partitions,
      List<Waiting> waiting,
      List<Failed> failed,
      Coverage coverage) {}

  /// The records of an ordered share group that wait for their key in one partition.
  ///
  /// @param blocker describes the record at `offset`, which holds up most
  record Waiting(
      String topic,
      int partition,
      long records,
      boolean limitReached,
      @Nullable String offset,
      @Nullable String blocker) {}

  /// The failed records of a share group in one partition.
  ///
  /// @param first the offset of the first one that is kept
  /// @param command delivers them again
  record Failed(
      String topic,
      int partition,
      long kept,
      long expiring,
      long lost,
      @Nullable String first,
      String offsets,
      String command) {
    static Failed of(ShareRetention it) {
      return new Failed(
          it.topic(),
          it.partition(),
          it.failed(),
          it.failedExpiring(),
          it.failedLost(),
          it.failedOffsets().isEmpty()
              ? null
              : Long.toString(it.failedOffsets().getFirst().first()),
          it.describeFailedOffsets(),
          new ShellCommand("group retry", it.group()).flag("--execute").toString());
    }
  }

  /// Begins to ask for the groups, and does not wait.
  public void prefetch() {
    watch.prefetch();
  }

  /// Whether [#visible] would answer at once, after waiting for so long at most.
  public boolean areKnownWithin(Duration patience) throws InterruptedException {
    return watch.isThereWithin(patience);
  }

  /// What the cluster could not report of its groups.
  public Coverage coverage() throws InterruptedException {
    return watch.coverage();
  }

  /// Of [#visible].
  public Coverage coverage(Visitor visitor) throws InterruptedException {
    return coverage().and(Coverage.visibleTo(visitor, ResourceType.GROUP));
  }

  /// False if [#visible] may lack groups.
  public boolean isComplete() throws InterruptedException {
    return watch.isComplete();
  }

  /// Those that the visitor may describe, the slowest first.
  public List<GroupRow> visible(Visitor visitor) throws InterruptedException {
    List<GroupRow> rows = new ArrayList<>();
    for (GroupView view : watch.views().values()) {
      if (visitor.may(AclOperation.DESCRIBE, ResourceType.GROUP, view.row().id())) {
        rows.add(seenBy(visitor, view).row());
      }
    }
    rows.sort(GroupRow.SLOWEST_FIRST);
    return rows;
  }

  /// Whether it is worth a look.
  public static boolean isBehind(GroupRow row) {
    return row.isConsumer()
        && (row.reason() != null || !row.complete() || row.lagMs() > NOTABLE_MS);
  }

  /// Without the topics that the visitor must not know of.
  private GroupView seenBy(Visitor visitor, GroupView view) {
    GroupRow row = view.row();
    if (seesAll(visitor, row.topics())) {
      // A reason may name another topic, such as the group's dead-letter topic.
      return view.redacted(
          text -> Redaction.apply(text, name -> watch.topicExists(name) && !sees(visitor, name)));
    }
    List<String> topics = row.topics().stream().filter(topic -> sees(visitor, topic)).toList();
    List<GroupView.Place> places =
        view.partitions().stream().filter(place -> topics.contains(place.topic())).toList();
    GroupProgress lag = view.lag().filter(it -> topics.contains(it.partition().topic()));
    return new GroupView(
        new GroupRow(
            row.id(),
            row.state(),
            row.kind(),
            topics,
            String.valueOf(lag.lag()),
            lag.isComplete(),
            String.valueOf(lag.expired()),
            null,
            null,
            null,
            null,
            row.members()),
        lag,
        new History(),
        view.members().stream().map(member -> member.within(places)).toList(),
        places);
  }

  private static boolean seesAll(Visitor visitor, List<String> topics) {
    for (String topic : topics) {
      if (!sees(visitor, topic)) {
        return false;
      }
    }
    return true;
  }

  private static boolean sees(Visitor visitor, String topic) {
    return visitor.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
  }

  private void list(Call call) throws IOException, InterruptedException {
    List<GroupRow> all = visible(call.visitor());
    String asked = call.parameter("q");
    String words = asked == null ? "" : asked.toLowerCase(Locale.ROOT);
    boolean onlyBehind = "behind".equals(call.parameter("only"));
    List<GroupRow> matching =
        all.stream()
            .filter(row -> row.id().toLowerCase(Locale.ROOT).contains(words))
            .filter(row -> !onlyBehind || isBehind(row))
            .toList();
    call.answer(
        new Groups(
            all.size(),
            (int) all.stream().filter(GroupCalls::isBehind).count(),
            isComplete(),
            matching.stream().limit(MOST_ROWS).toList(),
            coverage(call.visitor())
                .and(Coverage.first(MOST_ROWS, matching.size()))
                .and(Coverage.matching(matching.size(), all.size()))));
  }

  private void one(Call call) throws CallFailure, IOException, InterruptedException {
    String id = String.valueOf(call.parameter("id"));
    if (!call.visitor().may(AclOperation.DESCRIBE, ResourceType.GROUP, id)) {
      throw CallFailure.notFound("This group");
    }
    GroupView known = watch.view(id);
    if (known == null) {
      throw isComplete()
          ? CallFailure.notFound("This group")
          : new CallFailure(503, "This group's state is unknown: a coordinator is unavailable");
    }
    GroupView view = seenBy(call.visitor(), known);
    GroupRow row = view.row();
    List<ShareRetention> retention =
        row.kind().equals("share") ? watch.shareRetention(id) : List.of();
    List<Failed> failed =
        retention == null
            ? List.of()
            : retention.stream()
                .filter(it -> it.failed() + it.failedLost() > 0 && sees(call.visitor(), it.topic()))
                .map(Failed::of)
                .toList();
    call.answer(
        new Group(
            row.id(),
            row.state(),
            row.kind(),
            failed.isEmpty() ? headline(view) : row.id() + " has failed records",
            row.reason(),
            row.remedy(),
            row.since(),
            row.behind(),
            row.complete(),
            view.history().flow(System.currentTimeMillis(), "records"),
            view.members(),
            view.partitions(),
            waiting(call.visitor(), view),
            failed,
            Coverage.visibleTo(call.visitor(), ResourceType.TOPIC)
                .and(Coverage.failed("The failed records are unknown.").when(retention == null))
                .and(
                    Coverage.failed("A partition leader does not respond.")
                        .when(!row.complete()))));
  }

  private List<Waiting> waiting(Visitor visitor, GroupView view) {
    List<Waiting> rows = new ArrayList<>();
    for (GroupView.Place place : view.partitions()) {
      KeyOrderStatus order = place.window() instanceof GroupView.Window it ? it.order() : null;
      if (order != null && (order.waiting() > 0 || order.limitReached())) {
        boolean showsKey =
            visitor.may(AclOperation.READ, ResourceType.TOPIC, place.topic())
                && !masksKeys.test(place.topic());
        KeyOrderStatus.Blocker blocker = (showsKey ? order : order.withoutKey()).blocker();
        rows.add(
            new Waiting(
                place.topic(),
                place.partition(),
                order.waiting(),
                order.limitReached(),
                blocker == null ? null : Long.toString(blocker.offset()),
                blocker == null ? null : blocker.describe()));
      }
    }
    return rows;
  }

  private static String headline(GroupView view) {
    GroupRow row = view.row();
    if (row.reason() != null && row.members() > 0) {
      return row.id() + " does not keep up";
    }
    if (!row.complete()) {
      return "The lag of " + row.id() + " is unknown: a partition leader is unavailable";
    }
    if (row.members() == 0) {
      return row.id() + " has no members";
    }
    if (!view.partitions().isEmpty()
        && view.partitions().stream().allMatch(place -> place.committed() == null)) {
      return row.id() + " has no committed offsets";
    }
    if (row.behind().equals("0") || !isBehind(row)) {
      return row.id() + " keeps up";
    }
    return row.id() + " is behind";
  }
}
