package io.millrace.admin.plot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.xml.sax.InputSource;

class PageTest {
  private static final String HOSTILE = "</style><script>alert('x')</script>&\"\007";

  @Test
  void textStaysTextWhereverItStands() {
    var mark = new TimePlot.Mark(1, HOSTILE);
    var plot = new TimePlot(HOSTILE, HOSTILE, false, 1, new double[] {1, 2}, List.of(mark));
    String source =
        new Page(HOSTILE)
            .lead(HOSTILE, true)
            .section(HOSTILE)
            .note(HOSTILE)
            .plot(plot)
            .table(1, List.of(HOSTILE), List.of(List.of(Html.text(HOSTILE))))
            .toString();

    assertThat(source)
        .doesNotContain("<script", "\007")
        .contains("&lt;/style&gt;&lt;script&gt;alert(&#39;x&#39;)&lt;/script&gt;&amp;&quot;\ufffd");
    assertThat(source.split("&lt;script&gt;", -1)).hasSize(11);
  }

  @Test
  void nothingIsLoadedFromElsewhere() {
    assertThat(new Page("calm").toString())
        .contains("default-src 'none'", "prefers-color-scheme:dark")
        .doesNotContain("http:", "https:", "url(", "@import", "src=");
  }

  @Test
  void aPlotHasItsValuesWithGapsAndNumberedMarks() throws Exception {
    double[] values = {10, 1_000, Double.NaN, 100};
    var marks = List.of(new TimePlot.Mark(0.5, "a dies"), new TimePlot.Mark(0.5, "b dies"));
    Element svg = parse(new TimePlot("Latency", "ms", true, 0.5, values, marks).svg());

    String path = ((Element) svg.getElementsByTagName("path").item(0)).getAttribute("d");
    assertThat(path).isEqualTo("M161.0 190.0h1L387.0 42.0M839.0 116.0h1");
    assertThat(svg.getTextContent())
        .contains("10", "100", "1,000", "ms", "a dies", "b dies", "2 s");
  }

  @Test
  void barsLeaveTheMiddleForWhoeverIsBetter() throws Exception {
    assertThat(bar(10)).containsExactly("good", "60.0", "60.0");
    assertThat(bar(1 / Math.sqrt(10))).containsExactly("worse", "30.0", "30.0");
    assertThat(bar(1e9)).as("stays inside").containsExactly("good", "60.0", "60.0");
  }

  private static List<String> bar(double times) throws Exception {
    Element bar = (Element) parse(Balance.of(times)).getElementsByTagName("rect").item(0);
    return List.of(bar.getAttribute("class"), bar.getAttribute("x"), bar.getAttribute("width"));
  }

  @Test
  void aPlaceThatTakesNoPageIsToldBefore(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("page.html");
    assertThat(Page.refusal(file)).isEmpty();
    assertThat(file).as("only asked").doesNotExist();
    assertThat(Page.refusal(directory)).isEqualTo("it is a directory");
    assertThat(Page.refusal(directory.resolve("no/page.html"))).contains("there is no directory");

    new Page("a").write(file);
    assertThat(Files.readString(file)).startsWith("<!doctype html>").endsWith("</html>\n");
  }

  private static Element parse(Html html) throws Exception {
    Document document =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new InputSource(new StringReader(html.toString())));
    return document.getDocumentElement();
  }
}
