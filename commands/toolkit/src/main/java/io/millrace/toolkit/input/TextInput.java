package io.millrace.toolkit.input;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.TerminalText;
import io.millrace.toolkit.input.TextEncoding.Told;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Text that is read as a stream, in the encoding that [TextEncoding] finds. Small files are read
/// by [TextFile].
public final class TextInput {
  private static final int SAMPLE_BYTES = 256;
  private static final int QUOTED_BYTES = 60;

  private TextInput() {}

  /// Opens a file that the user named.
  ///
  /// @throws CommandFailure with the cause if that fails
  public static InputStream open(Path file) {
    if (Files.isDirectory(file)) {
      throw CommandFailure.usage("cannot read " + file + ": it is a directory", "name a file");
    }
    try {
      return Files.newInputStream(file);
    } catch (IOException e) {
      throw CommandFailure.usage("cannot read " + file + ": " + reason(e), "check the file's name");
    }
  }

  /// Why a file or stream cannot be read, in a few words.
  public static String reason(IOException e) {
    return switch (e) {
      case NoSuchFileException _ -> "there is no such file";
      case AccessDeniedException _ -> "permission denied";
      case CharacterCodingException _ -> "it is not valid UTF-8 text";
      default -> e.getMessage() == null ? e.toString() : e.getMessage();
    };
  }

  /// The same text in UTF-8, without a byte order mark. Where nothing tells an encoding, bytes pass
  /// as they are. Waits for the first bytes of `in`, and for no more than it needs.
  ///
  /// @param declared the encoding of an input without a mark; null for UTF-8
  public static InputStream utf8(InputStream in, @Nullable Charset declared) throws IOException {
    byte[] sample = new byte[SAMPLE_BYTES];
    int count = Math.max(0, in.read(sample));
    while (count > 0 && count < TextEncoding.HEAD_BYTES && mayBecomeMark(sample[0])) {
      int more = in.read(sample, count, sample.length - count);
      if (more < 0) {
        break;
      }
      count += more;
    }
    byte[] start = Arrays.copyOf(sample, count);
    Told told = TextEncoding.of(start, count).filter(each -> isText(start, each)).orElse(null);
    int marked = told == null ? 0 : told.markBytes();
    // Unlike a SequenceInputStream, it counts the rest as available, so samples do not end here.
    var text =
        new PushbackInputStream(in, SAMPLE_BYTES) {
          /// Returns the pushed back bytes without waiting for more input.
          @Override
          public int read(byte[] target, int offset, int length) throws IOException {
            int pushedBack = buf.length - pos;
            return super.read(
                target, offset, pushedBack > 0 ? Math.min(length, pushedBack) : length);
          }
        };
    text.unread(start, marked, count - marked);
    Charset encoding = told == null ? declared : told.encoding().charset();
    return encoding == null || encoding.equals(StandardCharsets.UTF_8)
        ? text
        : new RecodedStream(text, encoding);
  }

  private static boolean mayBecomeMark(byte first) {
    return first == 0 || (first & 0xff) >= 0xEF;
  }

  /// Whether the bytes are text in that encoding. Records may be binary, and begin like a mark.
  private static boolean isText(byte[] start, Told told) {
    boolean wide = told.encoding() != TextEncoding.UTF_8;
    if (wide && start.length < SAMPLE_BYTES && start.length % 2 != 0) {
      return false;
    }
    int length = start.length - told.markBytes();
    String text = new String(start, told.markBytes(), length, told.encoding().charset());
    // The last character may go on behind the sample.
    return text.chars()
        .limit(Math.max(0, text.length() - 1))
        .allMatch(each -> wide ? isLetter(each) : true);
  }

  private static boolean isLetter(int each) {
    return Character.isISOControl(each)
        ? each == '\n' || each == '\r' || each == '\t' || each == 0x1b
        : each != 0xFFFD && Character.isDefined(each);
  }

  /// Where the first byte stands that is no UTF-8; -1 if all of it is.
  public static int firstNotUtf8(byte[] bytes) {
    int ascii = 0;
    while (ascii < bytes.length && bytes[ascii] >= 0) {
      ascii++;
    }
    if (ascii == bytes.length) {
      return -1;
    }
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes, ascii, bytes.length - ascii);
    CharBuffer out = CharBuffer.allocate(Math.min(bytes.length, 8192));
    while (true) {
      CoderResult result = decoder.decode(in, out, true);
      if (result.isError()) {
        return in.position();
      }
      if (result.isUnderflow()) {
        return -1;
      }
      out.clear();
    }
  }

  /// The beginning of some input for a message, on one line.
  public static String quoted(byte[] bytes, int from) {
    int end = from;
    while (end < bytes.length && end - from < QUOTED_BYTES && bytes[end] != '\n') {
      end++;
    }
    return TerminalText.visible(Arrays.copyOfRange(bytes, from, end))
        + (end - from < QUOTED_BYTES ? "" : "…");
  }
}
