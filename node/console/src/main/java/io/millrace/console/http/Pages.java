package io.millrace.console.http;

import io.millrace.network.http.Answer;
import io.millrace.network.http.Head;
import io.millrace.network.http.HttpRoute;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/// The files that a browser is given: public and the same for everybody. What is no file is a page,
/// and all pages are `index.html`.
final class Pages implements HttpRoute {

  private static final String FOLDER = "/io/millrace/console/web/";
  private static final String INDEX = "index.html";

  /// One folder at most, and nothing that leads out of it.
  private static final Pattern FILE =
      Pattern.compile("(assets/)?[A-Za-z0-9_-][A-Za-z0-9._-]{0,100}");

  /// Names that the build derives from what is in the file.
  private static final Pattern HASHED = Pattern.compile("assets/.*-[A-Za-z0-9_-]{8,}\\.[a-z0-9]+");

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "svg", "image/svg+xml",
          "png", "image/png",
          "ico", "image/x-icon",
          "woff2", "font/woff2",
          "json", "application/json");

  private final Map<String, Answer> known = new ConcurrentHashMap<>();
  private final Map<String, Answer> packed = new ConcurrentHashMap<>();

  @Override
  public HttpRoute.Decision admit(Head head, InetAddress client) {
    String tag = head.header(HttpHeaderNames.IF_NONE_MATCH);
    return new HttpRoute.Accepted(
        0, (_, flow) -> flow.send(page(head.path(), head.acceptsGzip()).unlessKnown(tag)));
  }

  private Answer page(String path, boolean gzip) {
    String name = path.substring(1);
    String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
    Answer file = type == null || !FILE.matcher(name).matches() ? null : file(name, gzip);
    if (file != null) {
      return file;
    }
    if (name.startsWith("assets/")) {
      return Answer.text(404, "There is no such file");
    }
    Answer index = file(INDEX, gzip);
    return index == null ? Answer.text(404, "This build has no pages") : index;
  }

  private @Nullable Answer file(String name, boolean gzip) {
    Answer plain = read(name);
    return plain == null || !gzip ? plain : packed.computeIfAbsent(name, _ -> pack(plain));
  }

  /// Once, so that the build need not do it.
  private static Answer pack(Answer plain) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
      out.write(plain.body());
    } catch (IOException e) {
      throw new IllegalStateException("memory does not fail so", e);
    }
    return new Answer(plain.status(), plain.type(), bytes.toByteArray(), plain.headers())
        .with(HttpHeaderNames.CONTENT_ENCODING, "gzip");
  }

  /// There are few files, so that each is read once. Names that are none are not remembered.
  private @Nullable Answer read(String name) {
    Answer before = known.get(name);
    if (before != null) {
      return before;
    }
    try (InputStream in = Pages.class.getResourceAsStream(FOLDER + name)) {
      if (in == null) {
        return null;
      }
      Answer answer =
          new Answer(
                  200,
                  TYPES.getOrDefault(
                      name.substring(name.lastIndexOf('.') + 1), "application/octet-stream"),
                  in.readAllBytes())
              .tagged()
              .with(HttpHeaderNames.VARY, "Accept-Encoding")
              .with(
                  HttpHeaderNames.CACHE_CONTROL,
                  HASHED.matcher(name).matches()
                      ? "public, max-age=31536000, immutable"
                      : "no-cache");
      known.put(name, answer);
      return answer;
    } catch (IOException e) {
      return Answer.text(500, "The file cannot be read: " + e.getMessage());
    }
  }
}
