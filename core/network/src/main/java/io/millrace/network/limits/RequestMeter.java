package io.millrace.network.limits;

import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// Tells what a request will take once it is decoded, from its bytes and before anything is
/// allocated for it. An element of two bytes on the wire may be an object of a hundred.
///
/// A request that breaks the protocol passes: its decoder reads the same fields in the same order,
/// allocates no more than was charged up to there, and refuses it.
///
/// Allocates nothing but for what it learns of an API once. Belongs to one thread.
public final class RequestMeter {

  /// Requests up to this size take little, whatever they contain.
  public static final int FREE_BYTES = 1_024;

  static final int STRING_BYTES = 48;
  static final int BLOB_BYTES = 64;
  static final int SLOT_BYTES = 20;

  /// The tables of a collection before and after it grows, and the hash code.
  static final int HASHED_BYTES = 32;

  private static final int VERSIONS = 64;

  private static final ThreadLocal<RequestMeter> OF_THREAD =
      ThreadLocal.withInitial(() -> new RequestMeter(HeapShares.requestBytes()));

  private final long limit;
  private final @Nullable Shape[] headers = new Shape[3];
  private final @Nullable Shape[] bodies = new Shape[VERSIONS * 128];
  private ByteBuffer bytes = ByteBuffer.allocate(0);
  private int position;
  private int end;
  private long charged;

  /// @param limit heap bytes that one decoded request may take
  public RequestMeter(long limit) {
    this.limit = limit;
  }

  /// The calling thread's meter, with the limit of this heap.
  public static RequestMeter ofThread() {
    return OF_THREAD.get();
  }

  /// Looks at the request of `size` bytes at `start`, header included.
  ///
  /// @param version one that the API has, else only the header is looked at
  /// @return why it is refused, null where it is not
  public @Nullable String refusal(ApiKeys api, short version, ByteBuffer in, int start, int size) {
    bytes = in;
    position = start;
    end = start + size;
    charged = 0;

    try {
      header(api.requestHeaderVersion(version)).pass(this);
      if (api.isVersionSupported(version)) {
        body(api, version).pass(this);
      }
      return null;
    } catch (TooMuch e) {
      return e.getMessage();
    } catch (Malformed _) {
      return null;
    } finally {
      bytes = NONE;
    }
  }

  private static final ByteBuffer NONE = ByteBuffer.allocate(0);

  private Shape header(short version) {
    Shape known = headers[version];
    if (known == null) {
      known = RequestShapes.header(version);
      headers[version] = known;
    }
    return known;
  }

  private Shape body(ApiKeys api, short version) {
    int at = api.id * VERSIONS + version;
    Shape known = bodies[at];
    if (known == null) {
      known = RequestShapes.body(api, version);
      bodies[at] = known;
    }
    return known;
  }

  /// Bytes of the last request that were not looked at.
  int unread() {
    return end - position;
  }

  /// Heap bytes of the last request, as far as it was looked at.
  long charged() {
    return charged;
  }

  void charge(long heapBytes) {
    charged += heapBytes;
    if (charged > limit) {
      throw new TooMuch(
          "decoding it would take more than "
              + limit
              + " bytes of memory, the limit per request (a sixteenth of the heap)");
    }
  }

  int position() {
    return position;
  }

  /// What was passed since `start`.
  ByteBuffer slice(int start) {
    return bytes.slice(start, position - start);
  }

  /// So many elements follow, each of a byte at least.
  void expect(int count) {
    if (count > end - position) {
      throw Malformed.INSTANCE;
    }
  }

  void skip(int n) {
    if (n < 0 || n > end - position) {
      throw Malformed.INSTANCE;
    }
    position += n;
  }

  byte int8() {
    skip(1);
    return bytes.get(position - 1);
  }

  int unsignedVarint() {
    int value = 0;
    for (int shift = 0; shift < 35; shift += 7) {
      byte b = int8();
      value |= (b & 0x7f) << shift;
      if (b >= 0) {
        return value;
      }
    }
    throw Malformed.INSTANCE;
  }

  /// Length of a string, of bytes or of an array; negative for null.
  int length(boolean compact, int plainWidth) {
    if (compact) {
      return unsignedVarint() - 1;
    }
    skip(plainWidth);
    return plainWidth == 2 ? bytes.getShort(position - 2) : bytes.getInt(position - 4);
  }

  /// The request is refused.
  static final class TooMuch extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TooMuch(String why) {
      super(why, null, false, false);
    }
  }

  /// The request breaks the protocol.
  private static final class Malformed extends RuntimeException {
    private static final long serialVersionUID = 1L;
    static final Malformed INSTANCE = new Malformed();

    private Malformed() {
      super("malformed", null, false, false);
    }
  }
}
