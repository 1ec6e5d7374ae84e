package io.millrace.admin.plot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A page, from top to bottom, in the look of the web console.
public final class Page {
  /// The colours are those of `node/console/web/src/look/frame.css`.
  private static final String STYLE =
      """
      :root{color-scheme:light dark;--paper:#fbfaf7;--rule:#dedbd2;--ink:#1d2321;--soft:#59625f;
      --in:#3f8c9b;--out:#b9d3d6;--warn:#7a5c00;--bad:#a8124f}
      @media (prefers-color-scheme:dark){:root{--paper:#131817;--rule:#2e3735;--ink:#e6e9e6;--soft:#a0aaa6;
      --in:#3f8594;--out:#25474d;--warn:#e9b949;--bad:#ff7d9c}}
      *{box-sizing:border-box}
      body{margin:0 auto;padding:28px 32px 48px;max-width:1040px;background:var(--paper);color:var(--ink);
      font:13px/20px ui-sans-serif,system-ui,'Segoe UI',Roboto,'Noto Sans',sans-serif;
      font-variant-numeric:tabular-nums lining-nums;overflow-wrap:anywhere}
      h1{font-size:20px;line-height:28px;font-weight:600;letter-spacing:-.01em;margin:0}
      h2{font-size:13px;font-weight:600;margin:32px 0 4px}
      p{margin:4px 0;max-width:100ch}.lead{font-size:15px;line-height:23px;margin:12px 0}
      .soft{color:var(--soft);font-size:12px}.bad{color:var(--bad);font-weight:600}
      .scroll{overflow-x:auto}
      table{border-collapse:collapse;width:100%}
      .even{min-width:760px;table-layout:fixed}.even th:first-child{width:36%}
      td svg{margin-left:auto}
      th{font-weight:400;color:var(--soft);font-size:12px;text-align:left;vertical-align:bottom}
      th,td{border-bottom:1px solid var(--rule);padding:5px 24px 5px 0;unicode-bidi:isolate}
      td:last-child,th:last-child{padding-right:0}
      .n{text-align:right;white-space:nowrap}
      svg{display:block}svg.plot{width:100%;min-width:600px;height:auto}
      svg text{font-size:11px;fill:var(--soft)}
      .grid{stroke:var(--rule)}.axis{stroke:var(--soft)}.mark{stroke:var(--bad);stroke-dasharray:3 3}svg text.label{fill:var(--bad);font-weight:600}
      .line{fill:none;stroke:var(--in);stroke-width:1.5;stroke-linejoin:round}.good{fill:var(--in)}.worse{fill:var(--bad)}
      @media (max-width:600px){body{padding:16px}th,td{padding-right:12px}}
      """;

  private final String title;
  private final List<Html> body = new ArrayList<>();

  public Page(String title) {
    this.title = title;
    body.add(Html.element("h1", Html.text(title)));
  }

  /// What the page says, in a sentence.
  ///
  /// @param good whether that is as it should be
  public Page lead(String text, boolean good) {
    return add(Html.element(good ? "p class=\"lead\"" : "p class=\"lead bad\"", Html.text(text)));
  }

  /// Begins a section.
  public Page section(String name) {
    return add(Html.element("h2", Html.text(name)));
  }

  /// A small line.
  public Page note(String text) {
    return add(Html.element("p class=\"soft\"", Html.text(text)));
  }

  /// A plot of the full width.
  public Page plot(TimePlot plot) {
    return add(Html.element("div class=\"scroll\"", plot.svg()));
  }

  /// A table.
  ///
  /// @param words how many columns have words; the others have figures, and stand to the right
  public Page table(int words, List<String> head, List<List<Html>> rows) {
    List<Html> lines = new ArrayList<>();
    lines.add(line("th", words, head.stream().map(Html::text).toList()));
    rows.forEach(row -> lines.add(line("td", words, row)));
    // Tables below each other have their columns in the same places.
    String open = head.size() > 2 ? "table class=\"even\"" : "table";
    return add(Html.element("div class=\"scroll\"", Html.element(open, Html.of(lines))));
  }

  private static Html line(String tag, int words, List<Html> cells) {
    List<Html> line = new ArrayList<>();
    for (int i = 0; i < cells.size(); i++) {
      line.add(Html.element(i < words ? tag : tag + " class=\"n\"", cells.get(i)));
    }
    return Html.element("tr", Html.of(line));
  }

  private Page add(Html piece) {
    body.add(piece);
    return this;
  }

  /// The source. Its policy forbids browsers to load anything for it.
  @Override
  public String toString() {
    return "<!doctype html>\n"
        + "<html lang=\"en\"><head><meta charset=\"utf-8\"><meta"
        + " http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src"
        + " 'unsafe-inline'\"><meta name=\"viewport\" content=\"width=device-width\"><title>"
        + Html.text(title)
        + "</title><style>"
        + STYLE
        + "</style></head>\n<body>"
        + String.join("\n", body.stream().map(Html::toString).toList())
        + "</body></html>\n";
  }

  /// Why a page could not be written there; empty where it can. Asked before the work whose outcome
  /// it is to show.
  public static String refusal(Path file) {
    Path parent = file.toAbsolutePath().getParent();
    if (Files.isDirectory(file)) {
      return "it is a directory";
    }
    if (Files.exists(file)) {
      return Files.isWritable(file) ? "" : "this user may not write it";
    }
    if (parent == null || !Files.isDirectory(parent)) {
      return "there is no directory " + parent;
    }
    return Files.isWritable(parent) ? "" : "this user may not write to " + parent;
  }

  /// Writes it; what was in the file is gone.
  public void write(Path file) throws IOException {
    Files.writeString(file, toString());
  }
}
