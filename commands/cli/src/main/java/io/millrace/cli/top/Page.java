package io.millrace.cli.top;

import io.millrace.admin.health.Diagnosis;
import io.millrace.toolkit.TerminalText;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The page: is anything wrong, then brokers, topics, groups and clients.
///
/// @param width in cells
/// @param height in lines
/// @param look how lines are set off
record Page(int width, int height, Look look) {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);

  /// Where there is not room for all, columns go before names are cut further.
  private static final int LEAST_NAME = 24;

  /// Below this height only the chosen part is shown.
  private static final int ROOM_FOR_ALL = 16;

  /// What a plain page shows of each part.
  private static final int PLAIN_ROWS = 20;

  private static final int PLAIN_WIDTH = 400;

  private static final String KEYS =
      "q quit  1 brokers  2 topics  3 groups  4 clients  / filter  s sort  arrows scroll";

  /// Whether the terminal's own means may be used.
  enum Look {
    PLAIN,
    BOLD,
    COLOURED;

    String bold(String text) {
      return this == PLAIN ? text : "\033[1m" + text + "\033[0m";
    }

    String reverse(String text) {
      return this == PLAIN ? text : "\033[7m" + text + "\033[0m";
    }

    String alarm(String text) {
      return this == COLOURED ? "\033[1;31m" + text + "\033[0m" : bold(text);
    }

    String warning(String text) {
      return this == COLOURED ? "\033[33m" + text + "\033[0m" : text;
    }
  }

  /// For a file, a pipe or a terminal that can only print.
  static List<String> plain(String cluster, Figures figures) {
    var page = new Page(PLAIN_WIDTH, Integer.MAX_VALUE, Look.PLAIN);
    View view = new View();
    List<String> lines = new ArrayList<>();
    lines.add(page.head(cluster, figures));
    lines.addAll(page.health(figures));
    for (Part<?> part : parts(view, figures)) {
      lines.add("");
      lines.addAll(page.table(part, view, figures, PLAIN_ROWS));
    }
    page.addHidden(figures, lines);
    return lines.stream().map(String::stripTrailing).toList();
  }

  /// Exactly as many lines as the terminal has.
  ///
  /// @param trouble why the last look failed; empty where it did not
  List<String> lines(String cluster, Figures figures, View view, String trouble) {
    List<String> lines = new ArrayList<>();
    lines.add(look.bold(Cells.cut(head(cluster, figures), width)));
    List<String> health =
        trouble.isEmpty()
            ? health(figures)
            : List.of(
                look.alarm(Cells.cut("NOT healthy: " + TerminalText.oneLine(trouble), width)));
    lines.addAll(health.subList(0, Math.min(health.size(), Math.max(1, height / 4))));
    int room = height - lines.size() - 1;
    boolean all = height >= ROOM_FOR_ALL;
    List<Part<?>> parts = parts(view, figures);
    Map<Part<?>, Integer> shares = shares(figures, view, room - (all ? 2 * parts.size() : 1));
    for (Part<?> part : parts) {
      if (all) {
        lines.add("");
      }
      if (all || view.isChosen(part)) {
        lines.addAll(table(part, view, figures, shares.getOrDefault(part, 0)));
      }
    }
    while (lines.size() < height - 1) {
      lines.add("");
    }
    List<String> shown = new ArrayList<>(lines.subList(0, Math.max(0, height - 1)));
    shown.add(Cells.cut(foot(view), width));
    return shown;
  }

  /// Apache Kafka does not report its clients, and not every user may see them.
  private static List<Part<?>> parts(View view, Figures figures) {
    return Part.ALL.stream()
        .filter(it -> !it.equals(Part.CLIENTS) || view.isChosen(it) || !figures.clients().isEmpty())
        .toList();
  }

  /// Rows for each part: the chosen one gets what the others, who have a fifth each, leave.
  private Map<Part<?>, Integer> shares(Figures figures, View view, int room) {
    Map<Part<?>, Integer> shares = new HashMap<>();
    int left = Math.max(0, room);
    for (Part<?> part : Part.ALL) {
      if (!view.isChosen(part) && height >= ROOM_FOR_ALL) {
        int share = Math.min(view.rows(part, figures).size(), Math.max(1, room / 5));
        shares.put(part, share);
        left -= share;
      }
    }
    for (Part<?> part : Part.ALL) {
      if (view.isChosen(part)) {
        shares.put(part, left);
        view.limitScrolling(view.rows(part, figures).size() - left);
      }
    }
    return shares;
  }

  private String head(String cluster, Figures figures) {
    double records = figures.topics().stream().mapToDouble(Figures.Topic::recordsIn).sum();
    double bytes = figures.topics().stream().mapToDouble(Figures.Topic::bytesIn).sum();
    String head =
        TerminalText.oneLine(cluster)
            + "  "
            + TIME.format(figures.at().atZone(ZoneId.systemDefault()))
            + "  ";
    return head
        + (Double.isNaN(records) ? "" : Cells.count(records) + " records/s  ")
        + (Double.isNaN(bytes) ? "" : Cells.bytes(bytes) + "/s in");
  }

  private List<String> health(Figures figures) {
    Diagnosis diagnosis = figures.diagnosis();
    if (diagnosis == null) {
      return List.of(Cells.cut("health unknown: this user may not describe the cluster", width));
    }
    List<String> lines = new ArrayList<>();
    for (String line : diagnosis.lines()) {
      for (String piece : Cells.wrap(TerminalText.oneLine(line), width)) {
        boolean verdict = lines.isEmpty();
        lines.add(
            diagnosis.healthy()
                ? verdict ? piece : look.warning(piece)
                : verdict ? look.alarm(piece) : piece);
      }
    }
    return lines;
  }

  private void addHidden(Figures figures, List<String> lines) {
    if (figures.hidden() > 0) {
      lines.add("and " + figures.hidden() + " groups with unknown lag");
    } else if (!figures.allGroups()) {
      lines.add("groups may be missing: a coordinator is unavailable");
    }
  }

  /// The head and at most so many rows.
  private <R> List<String> table(Part<R> part, View view, Figures figures, int most) {
    List<R> rows = view.rows(part, figures);
    int from = view.isChosen(part) ? view.skipped() : 0;
    List<R> shown = rows.subList(Math.min(from, rows.size()), Math.min(rows.size(), from + most));
    int all = part.rows().apply(figures).size();
    String title = part.title() + " " + (shown.size() == all ? "" : shown.size() + " of ") + all;
    if ((part.equals(Part.GROUPS) && !figures.allGroups())
        || (part.equals(Part.CLIENTS) && !figures.allClients())) {
      title += "+";
    }
    int widest = widest(view, figures);
    List<Part.Column<R>> columns = fitting(part, Math.min(widest, LEAST_NAME));
    int others = columns.stream().mapToInt(Part.Column::width).sum();
    int first = Math.min(widest, width - others);
    List<String> lines = new ArrayList<>();
    StringBuilder head = new StringBuilder();
    for (Part.Column<R> column : columns) {
      boolean sorts = part.columns().indexOf(column) == view.sort(part);
      String text = (column.width() == 0 ? title : column.title()) + (sorts ? "↓" : "");
      head.append(cell(text, column, first));
    }
    String underlined = Cells.fit(head.toString(), Math.min(width, first + others), false);
    lines.add(view.isChosen(part) ? look.reverse(underlined) : look.bold(underlined));
    for (R row : shown) {
      StringBuilder line = new StringBuilder();
      columns.forEach(column -> line.append(cell(column.text().apply(row), column, first)));
      lines.add(line.toString());
    }
    return lines;
  }

  /// One width for the names of all parts, so that like columns stand below each other.
  private static int widest(View view, Figures figures) {
    int widest = LEAST_NAME;
    for (Part<?> part : Part.ALL) {
      widest = Math.max(widest, widest(part, view, figures));
    }
    return widest;
  }

  private static <R> int widest(Part<R> part, View view, Figures figures) {
    var name = part.columns().getFirst().text();
    return view.rows(part, figures).stream()
        .mapToInt(row -> Cells.width(TerminalText.oneLine(name.apply(row))))
        .max()
        .orElse(0);
  }

  private static String cell(String text, Part.Column<?> column, int first) {
    String plain = TerminalText.oneLine(text);
    return column.width() == 0
        ? Cells.fit(plain, first, false)
        : " " + Cells.fit(plain, column.width() - 1, true);
  }

  /// Columns from the left, as many as there is room for.
  private <R> List<Part.Column<R>> fitting(Part<R> part, int name) {
    List<Part.Column<R>> columns = new ArrayList<>();
    int left = width - name;
    for (Part.Column<R> column : part.columns()) {
      left -= column.width();
      if (left < 0 && !columns.isEmpty()) {
        break;
      }
      columns.add(column);
    }
    return columns;
  }

  private String foot(View view) {
    if (view.typing()) {
      return "/" + TerminalText.oneLine(view.filter()) + "_   Enter keeps it, Esc clears it";
    }
    return view.filter().isEmpty()
        ? KEYS
        : "/" + TerminalText.oneLine(view.filter()) + "   Esc clears it   " + KEYS;
  }
}
