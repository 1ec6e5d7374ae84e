package io.millrace.console.records;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.plan.Plan;
import io.millrace.admin.plan.PlannedChange;
import io.millrace.admin.records.read.TopicLayout;
import io.millrace.admin.records.read.TopicReader;
import io.millrace.admin.records.search.Order;
import io.millrace.admin.records.search.Places;
import io.millrace.admin.records.sendback.DeadLetters;
import io.millrace.admin.records.sendback.Route;
import io.millrace.admin.records.sendback.RoutePolicy;
import io.millrace.admin.records.sendback.SendBack;
import io.millrace.admin.records.sendback.Survey;
import io.millrace.admin.text.ShellCommand;
import io.millrace.console.call.DelegatedAction;
import io.millrace.console.call.Fields;
import io.millrace.console.call.Planner;
import io.millrace.console.call.Visitor;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.cache.Cache;
import org.apache.kafka.common.cache.LRUCache;
import org.apache.kafka.common.cache.SynchronizedCache;
import org.jspecify.annotations.Nullable;

/// Plans `send-back`: the records of a dead-letter topic to where they came from.
final class SendBackPlanner implements Planner {

  /// Pages ask again with each input, and while a dialog is open.
  private static final long FRESH_NANOS = 5_000_000_000L;

  private static final int MOST_KNOWN = 100;

  /// @param filter what was asked, as text
  private record Question(String from, @Nullable String to, String filter, Places.Bounds bounds) {}

  private record Counted(Survey survey, long atNanos) {}

  private final Reading reading;
  private final boolean hasRegistry;
  private volatile Cache<Question, Counted> counted = emptyCache();

  SendBackPlanner(Reading reading, boolean hasRegistry) {
    this.hasRegistry = hasRegistry;
    this.reading = reading;
  }

  @Override
  public PlannedChange plan(Visitor visitor, JsonNode wish)
      throws CallFailure, InterruptedException {
    String from = wish.path("from").asText("");
    String to = wish.path("to").asText("").strip();
    String filter = wish.path("q").asText("").strip();
    if (from.isEmpty()) {
      throw CallFailure.badRequest("Name a topic");
    }
    Reading.requireRead(visitor, from);
    if (to.equals(from)) {
      throw CallFailure.badRequest("The records are in " + from + " already");
    }
    var question = new Question(from, to.isEmpty() ? null : to, filter, bounds(from, wish));
    DeadLetters letters =
        DeadLetters.of(reading.view(from), question.to, filter, question.bounds, false);
    Survey survey = survey(question, letters);
    for (Route route : survey.counts().keySet()) {
      require(visitor, from, route.destination());
      Reading.requireRead(visitor, route.source());
      reading.requireAsHidden(visitor, route.source(), route.destination());
    }
    return new Plan(
            "Send records of " + from + " back",
            rows(question, survey),
            selectsLikeTheCommand(letters) ? command(question) : null,
            null,
            blocked(visitor, letters, survey))
        .with(progress -> run(visitor, letters, survey, progress));
  }

  /// Those of the view that lists the records.
  private Places.Bounds bounds(String topic, JsonNode wish)
      throws CallFailure, InterruptedException {
    try (TopicReader reader = reading.open(topic)) {
      return Parameters.bounds(
          Fields.number(wish, "since", Long.MAX_VALUE),
          Fields.number(wish, "until", Long.MAX_VALUE),
          Order.parse(wish.path("order").asText(null)),
          wish.path("at").asText(null),
          reader);
    } catch (IOException e) {
      throw new CallFailure(503, "The record cannot be read: " + e.getMessage());
    }
  }

  private static Cache<Question, Counted> emptyCache() {
    return new SynchronizedCache<>(new LRUCache<>(MOST_KNOWN));
  }

  private Survey survey(Question question, DeadLetters letters)
      throws CallFailure, InterruptedException {
    Counted known = counted.get(question);
    if (known != null && System.nanoTime() - known.atNanos < FRESH_NANOS) {
      return known.survey;
    }
    try (TopicReader reader = reading.open(question.from)) {
      Survey survey = Survey.of(letters, reading.clients().admin(), reader);
      counted.put(question, new Counted(survey, System.nanoTime()));
      return survey;
    } catch (IOException e) {
      throw new CallFailure(503, "The records cannot be counted: " + e.getMessage());
    }
  }

  private void require(Visitor visitor, String from, String to) throws CallFailure {
    Reading.requireWrite(visitor, to);
    reading.requireAsHidden(visitor, from, to);
  }

  private static List<Plan.Row> rows(Question question, Survey survey) {
    List<Plan.Row> rows = new ArrayList<>();
    String warning = survey.repeatWarning().map(text -> ". " + text).orElse("");
    String more = survey.complete() ? "" : "at least ";
    survey
        .counts()
        .forEach((route, count) ->
            rows.add(
                new Plan.Row(
                    route.source().equals(question.from)
                        ? route.destination()
                        : route.destination() + " (read from " + route.source() + ")",
                    null,
                    more + count + (count == 1 ? " more record" : " more records"),
                    "Consumers receive them again. They stay in "
                        + question.from
                        + ", too"
                        + warning,
                    null)));
    return rows;
  }

  private @Nullable String blocked(Visitor visitor, DeadLetters letters, Survey survey)
      throws CallFailure, InterruptedException {
    if (visitor.readOnly()) {
      return "This console is read-only";
    }
    if (survey.homeless() > 0) {
      return survey.homeless()
          + " records have no header with their original topic. Choose a topic, or search"
          + " for some of them";
    }
    for (Route route : survey.counts().keySet()) {
      try {
        TopicLayout.of(reading.clients().admin(), route.destination(), "Write");
      } catch (CallFailure e) {
        return e.getMessage();
      }
    }
    var unverified =
        RoutePolicy.unverified(
            reading.clients().admin(), letters, survey.counts().keySet(), List.of());
    if (!unverified.isEmpty()) {
      return "Any producer can write these headers, and only they name "
          + String.join(", ", unverified)
          + ". Search for some of the records and choose a topic, or run millrace topic send-back with --allow";
    }
    if (survey.total() > 0) {
      return null;
    }
    return survey.complete()
        ? "Nothing is left to send back"
        : "The oldest records have nothing left to send back. Choose a later start, or run millrace topic send-back";
  }

  /// The command line has neither masks nor a schema registry, and cannot begin at a record.
  private boolean selectsLikeTheCommand(DeadLetters letters) {
    return letters.bounds().atPartition() == null
        && (letters.query().conditions().isEmpty()
            || (!hasRegistry && letters.view().masks().isNone()));
  }

  private static String command(Question question) {
    var command = new ShellCommand("topic send-back", question.from);
    if (question.to != null) {
      command.option("--to", question.to);
    }
    if (!question.filter.isEmpty()) {
      command.option("--query", question.filter);
    }
    if (question.bounds.fromMs() instanceof Long since) {
      command.option("--since", Instant.ofEpochMilli(since));
    }
    if (question.bounds.toMs() instanceof Long until) {
      command.option("--until", Instant.ofEpochMilli(until));
    }
    return command.flag("--execute").toString();
  }

  private Plan.Done run(Visitor visitor, DeadLetters letters, Survey survey, Plan.Progress progress)
      throws CallFailure, IOException, InterruptedException {
    visitor.requireChanges();
    Reading.requireRead(visitor, letters.from());
    counted = emptyCache();
    var back =
        new SendBack(
            reading.clients(),
            letters,
            topic -> {
              reading.requireAsHidden(visitor, letters.from(), topic);
              reading
                  .guard()
                  .begin(
                      visitor,
                      DelegatedAction.produce(topic, "send back records of " + letters.from()));
            },
            (original, to) -> {
              Reading.requireRead(visitor, original);
              reading.requireAsHidden(visitor, original, to);
            });
    try (TopicReader reader = reading.open(letters.from())) {
      long sent = back.run(reader, survey, progress);

      return new Plan.Done(sent + (sent == 1 ? " record" : " records") + " went back", null);
    }
  }
}
