package io.millrace.cli.topic;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.client.ClusterClients;
import io.millrace.admin.records.read.ReadPace;
import io.millrace.admin.records.read.TopicReader;
import io.millrace.admin.records.search.Places;
import io.millrace.admin.records.sendback.DeadLetters;
import io.millrace.admin.records.sendback.RoutePolicy;
import io.millrace.admin.records.sendback.SendBack;
import io.millrace.admin.records.sendback.Survey;
import io.millrace.admin.records.view.TopicView;
import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.input.TimeText;
import java.io.IOException;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace topic send-back`: what the web console does with a dead-letter topic.
@Command(
    name = "send-back",
    description =
        "Write the records of a dead-letter topic back to the topics that they came from, once each.")
public final class TopicSendBack extends AdminCommand {

  @Parameters(paramLabel = "TOPIC", description = "The dead-letter topic. Its records stay there.")
  String from = "";

  @Option(
      names = "--to",
      paramLabel = "TOPIC",
      description = "The target topic; overrides the records' headers.")
  @Nullable String to;

  @Option(
      names = "--query",
      paramLabel = "TEXT",
      description = "A filter in the console's search syntax, e.g. 'p:3 amount>100'.")
  String query = "";

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "Only records from this time on, e.g. -1h or 2026-12-21T10:00.")
  @Nullable String since;

  @Option(names = "--until", paramLabel = "TIME", description = "Only records before this time.")
  @Nullable String until;

  private Places.Bounds bounds = Places.Bounds.between(null, null);

  @Option(
      names = "--allow",
      split = ",",
      paramLabel = "TOPIC",
      description =
          "Accept this source or destination, although only the records' headers name it.")
  List<String> allowed = new ArrayList<>();

  @Option(names = "--again", description = "Also send the records that were sent back before.")
  boolean again;

  @Option(names = "--execute", description = "Write them; otherwise they are only counted.")
  boolean execute;

  public TopicSendBack(Console console) {
    super(console);
  }

  @Override
  protected void check() {
    if (from.equals(to)) {
      throw CommandFailure.usage("--to names the same topic", "name another one");
    }
    bounds = Places.Bounds.between(timeMs("--since", since), timeMs("--until", until));
  }

  private static @Nullable Long timeMs(String option, @Nullable String text) {
    return text == null ? null : TimeText.require(option, text, ZonedDateTime.now()).toEpochMilli();
  }

  @Override
  protected int run(Admin admin) {
    ClusterClients clients = new CommandClients(admin, client.connect());
    try {
      DeadLetters letters = DeadLetters.of(TopicView.plain(from), to, query, bounds, again);
      try (TopicReader reader = TopicReader.open(clients, ReadPace.UNLIMITED, from)) {
        Survey survey =
            Survey.of(
                letters,
                admin,
                reader,
                () -> {
                  Deadline.current().renew();
                  return true;
                });
        if (survey.homeless() > 0) {
          throw CommandFailure.failed(
              survey.homeless() + " records have no header with their original topic",
              "name a topic by --to, or choose records by --query");
        }
        var unverified = RoutePolicy.unverified(admin, letters, survey.counts().keySet(), allowed);
        if (!unverified.isEmpty()) {
          String problem =
              "any producer of "
                  + from
                  + " can write its headers, and only they name "
                  + String.join(", ", unverified);
          String remedy =
              "check the plan, then add --allow TOPIC for each, or choose records by --query";
          if (execute) {
            printRoutes(survey, false);
            throw CommandFailure.failed(problem, remedy);
          }
          console.note("warning: " + problem + ": " + remedy);
        }
        if (!json.wanted()) {
          survey.repeatWarning().ifPresent(text -> console.note(text + "."));
        }
        long sent = 0;
        if (execute) {
          sent =
              new SendBack(clients, letters, _ -> {}, (_, _) -> {})
                  .run(
                      reader,
                      survey,
                      (done, total) -> progress = done + " of " + total + " records");
        }
        print(survey, sent);
      }
      return ExitCode.OK;
    } catch (CallFailure e) {
      throw CommandFailure.failed(
          String.valueOf(e.getMessage()), e.status() == 403 ? neededAcls() : "");
    } catch (IOException e) {
      throw CommandFailure.failed("The topic cannot be read: " + e.getMessage(), "");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw CommandFailure.failed("Interrupted", "run the command again to continue");
    }
  }

  private String neededAcls() {
    return "send-back needs Read on the topics that it reads, Write on their destinations, Write on the transactional id %1$s, and Read on the groups with the prefix %1$s; see millrace acl allow"
        .formatted(DeadLetters.group(from));
  }

  private void printRoutes(Survey survey, boolean sent) {
    survey
        .counts()
        .forEach((route, count) -> {
          if (json.wanted()) {
            console.json(
                Json.object(
                    "topic",
                    route.destination(),
                    "source",
                    route.source(),
                    "records",
                    count,
                    "complete",
                    survey.complete(),
                    "sent",
                    sent));
          } else {
            console.line(
                "%s  %s%s records from %s"
                    .formatted(
                        route.destination(),
                        survey.complete() ? "" : "at least ",
                        count,
                        route.source()));
          }
        });
  }

  private void print(Survey survey, long sent) {
    printRoutes(survey, execute);
    if (!json.wanted()) {
      console.note(
          survey.total() == 0
              ? "Nothing is left to send back."
              : execute
                  ? sent + " records were sent back."
                  : "Nothing was written. Add --execute to send the records.");
    }
  }
}
