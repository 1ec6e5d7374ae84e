package io.millrace.log.codec;

import static io.millrace.log.codec.UnreadableBatchException.malformed;
import static io.millrace.log.codec.UnreadableBatchException.tooLarge;

import io.millrace.log.format.BatchHeader;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/// The records of one batch (magic 2, any codec or none), one after the other. Whoever moves on
/// skips what it did not ask for, so memory does not depend on what a record holds.
///
/// A record is: length (varint), attributes (1), timestamp delta (varlong), offset delta (varint),
/// key length or -1 (varint), key, value length or -1 (varint), value, header count (varint), and
/// for each header key length, key, value length or -1, value.
public final class RecordStream implements AutoCloseable {

  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);
  private static final byte[] NO_BYTES = {};

  /// Largest length and time delta, and the attributes between them.
  private static final int PREFIX_BYTES = 16;

  /// A record that claims more gets it as it comes.
  private static final int FIRST_BYTES = 1 << 12;

  private static final int UNHASHED_KEY_BYTES = 1 << 16;

  /// What the content is in front of.
  private enum Stage {
    BETWEEN,
    KEY,
    VALUE,
    HEADERS
  }

  private final Content content;
  private final int count;
  private final long baseOffset;
  private final long baseTimestamp;
  private final @Nullable Long logAppendTime;
  private final int baseSequence;

  private int index = -1;

  /// Where the current record ends in the content.
  private long recordEnd;

  private int recordSize;

  private Stage at = Stage.BETWEEN;
  private long timestampDelta;
  private int offsetDelta;
  private int keySize;

  private long keyEnd;
  private int valueSize;

  private ByteBuffer keyBytes = NOTHING;

  private RecordStream(ByteBuffer batch, long most, long allowed) throws UnreadableBatchException {
    int at = batch.position();
    count = BatchHeader.recordCount(batch, at);
    baseOffset = BatchHeader.baseOffset(batch, at);
    baseTimestamp = BatchHeader.baseTimestamp(batch, at);
    baseSequence = BatchHeader.baseSequence(batch, at);
    logAppendTime =
        BatchHeader.isLogAppendTime(batch, at) ? BatchHeader.maxTimestamp(batch, at) : null;
    ByteBuffer records = batch.slice(at + BatchHeader.SIZE, batch.remaining() - BatchHeader.SIZE);
    content = Content.open(BatchHeader.codec(batch, at), (byte) 2, records, most, allowed);
  }

  /// Opens a batch within what [BatchLimits] allow.
  ///
  /// @param batch whole, from position to limit; not moved, and not changed before this is closed
  public static RecordStream open(ByteBuffer batch) throws UnreadableBatchException {
    return open(batch, BatchLimits.contentOf(batch.remaining()));
  }

  /// @param most bytes that may come out of it
  public static RecordStream open(ByteBuffer batch, long most) throws UnreadableBatchException {
    return new RecordStream(batch, most, BatchLimits.contentOf(batch.remaining()));
  }

  /// Opens a stored batch of any decompressed size. The limit for producers does not fit here: it
  /// depends on the batch's size, which recompression and compaction can reduce.
  public static RecordStream openStored(ByteBuffer batch) throws UnreadableBatchException {
    return new RecordStream(batch, Long.MAX_VALUE, Long.MAX_VALUE);
  }

  /// Reads all of a batch once.
  ///
  /// @throws UnreadableBatchException where that cannot be done, or a key is larger than
  ///   [BatchLimits#KEY]
  public static void check(ByteBuffer batch) throws UnreadableBatchException {
    check(batch, BatchLimits.contentOf(batch.remaining()));
  }

  /// @param most bytes that may come out of it
  public static void check(ByteBuffer batch, long most) throws UnreadableBatchException {
    try (RecordStream records = open(batch, most)) {
      while (records.next()) {
        if (records.keySize > BatchLimits.KEY) {
          throw records.keyTooLarge();
        }
      }
    }
  }

  /// Moves to the next record.
  ///
  /// @return false behind the last one, and then the batch was sound
  public boolean next() throws UnreadableBatchException {
    finish();
    if (!begin()) {
      return false;
    }
    content.readByte();
    timestampDelta = content.readLong();
    offsetDelta = content.readInt();
    keySize = field();
    keyEnd = content.position() + Math.max(0, keySize);
    at = Stage.KEY;
    return true;
  }

  /// Reads the remaining records, and returns their largest timestamp; -1 without any.
  public long maxTimestamp() throws UnreadableBatchException {
    long max = -1;
    while (next()) {
      max = Math.max(max, timestamp());
    }
    return max;
  }

  /// Moves to the next record and loads all of it.
  ///
  /// @param most bytes that it may have
  /// @return null behind the last one
  public @Nullable Record nextWhole(int most) throws UnreadableBatchException {
    finish();
    if (!begin()) {
      return null;
    }
    int size = (int) (recordEnd - content.position());
    if (size > most) {
      throw tooLarge("record " + index + " has " + size + " bytes");
    }
    ByteBuffer record = ByteBuffer.allocate(Math.min(size, FIRST_BYTES) + PREFIX_BYTES);
    ByteUtils.writeVarint(size, record);
    record = content.read(record, size).flip();
    try {
      return DefaultRecord.readFrom(record, baseOffset, baseTimestamp, baseSequence, logAppendTime);
    } catch (RuntimeException e) {
      throw malformed("record " + index + ": " + e.getMessage());
    }
  }

  /// Moves to the next record and writes it elsewhere.
  ///
  /// @param newBaseTimestamp of the batch that it becomes part of
  /// @return false behind the last one
  public boolean copyNext(OutputStream target, long newBaseTimestamp)
      throws UnreadableBatchException {
    finish();
    if (!begin()) {
      return false;
    }
    byte attributes = content.readByte();
    long delta = baseTimestamp + content.readLong() - newBaseTimestamp;
    int rest = (int) (recordEnd - content.position());
    ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES);
    ByteUtils.writeVarint(1 + ByteUtils.sizeOfVarlong(delta) + rest, prefix);
    prefix.put(attributes);
    ByteUtils.writeVarlong(delta, prefix);
    content.write(target, prefix.flip());
    content.copyTo(target);
    content.skip(rest);
    content.copyTo(null);
    return true;
  }

  /// Moves behind the next record without a look at it.
  public void skipNext() throws UnreadableBatchException {
    finish();
    if (begin()) {
      content.skip(recordEnd - content.position());
    }
  }

  /// Reads the length of the next record.
  private boolean begin() throws UnreadableBatchException {
    if (index + 1 >= count) {
      if (!content.isAtEnd()) {
        throw malformed("there are bytes after the last of " + count + " records");
      }
      return false;
    }
    index++;
    int size = content.readInt();
    if (size < 0) {
      throw malformed("record " + index + " has " + size + " bytes");
    }
    content.expect(size);
    recordSize = size;
    recordEnd = content.position() + size;
    return true;
  }

  /// Goes through what is left of the current record.
  private void finish() throws UnreadableBatchException {
    if (at == Stage.BETWEEN) {
      return;
    }
    readHeaders(HeaderReader.NONE);
  }

  private void readHeaders(HeaderReader reader) throws UnreadableBatchException {
    toHeaders();
    int headers = content.readInt();
    if (headers < 0 || headers > recordEnd - content.position()) {
      throw malformed("record " + index + " claims " + headers + " headers");
    }
    for (int i = 0; i < headers; i++) {
      int name = field();
      if (name < 0) {
        throw malformed("record " + index + " has a header without a name");
      }
      byte[] nameBytes = read(name, reader.nameBytes(i));
      int value = field();
      byte[] valueBytes = read(Math.max(0, value), value < 0 ? 0 : reader.valueBytes(i));
      reader.header(i, nameBytes, value < 0 ? null : valueBytes, value);
    }
    if (content.position() != recordEnd) {
      throw malformed("record " + index + " does not have its declared length");
    }
    at = Stage.BETWEEN;
  }

  /// Reads the beginning of a field and passes the rest.
  private byte[] read(int length, int most) throws UnreadableBatchException {
    int size = Math.min(length, most);
    if (size == 0) {
      content.skip(length);
      return NO_BYTES;
    }
    ByteBuffer bytes = content.read(ByteBuffer.allocate(Math.min(size, FIRST_BYTES)), size).flip();
    content.skip(length - size);
    return bytes.remaining() == bytes.array().length
        ? bytes.array()
        : Arrays.copyOf(bytes.array(), bytes.remaining());
  }

  private void toHeaders() throws UnreadableBatchException {
    toValue();
    if (at == Stage.VALUE) {
      skip(valueSize);
      at = Stage.HEADERS;
    }
  }

  private void toValue() throws UnreadableBatchException {
    if (at == Stage.KEY) {
      content.skip(keyEnd - content.position());
      valueSize = field();
      at = Stage.VALUE;
    }
  }

  private void skip(int length) throws UnreadableBatchException {
    content.skip(Math.max(0, length));
  }

  /// The length of a field that has to fit into the record; -1 for null.
  private int field() throws UnreadableBatchException {
    int length = content.readInt();
    if (length < -1 || length > recordEnd - content.position()) {
      throw malformed("record " + index + " is longer than it claims");
    }
    return length;
  }

  /// Place in the batch, from 0.
  public int index() {
    return index;
  }

  public int offsetDelta() {
    return offsetDelta;
  }

  public long offset() {
    return baseOffset + offsetDelta;
  }

  /// When it was appended where the topic says so, else when it was made.
  public long timestamp() {
    return logAppendTime != null ? logAppendTime : baseTimestamp + timestampDelta;
  }

  public boolean hasKey() {
    return keySize >= 0;
  }

  /// The key, valid until the next call of it; null where there is none. Only once for a record.
  public @Nullable ByteBuffer key() throws UnreadableBatchException {
    if (keySize < 0) {
      return null;
    }
    if (keySize > BatchLimits.KEY) {
      throw keyTooLarge();
    }
    keyBytes = content.read(keyBytes.clear(), keySize).flip();
    return keyBytes;
  }

  /// Like [#key()], for comparing keys of any size. The part of a key beyond 64 KiB is replaced by
  /// its SHA-256, so the result is longer than any key that is returned unchanged.
  public @Nullable ByteBuffer comparableKey() throws UnreadableBatchException {
    if (keySize <= UNHASHED_KEY_BYTES) {
      return key();
    }
    ByteBuffer start = content.read(keyBytes.clear(), UNHASHED_KEY_BYTES).flip();
    MessageDigest digest = sha256();
    content.copyTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
    content.skip(keySize - UNHASHED_KEY_BYTES);
    content.copyTo(null);
    byte[] hash = digest.digest();
    keyBytes = ByteBuffer.allocate(UNHASHED_KEY_BYTES + hash.length).put(start).put(hash).flip();
    return keyBytes;
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  private UnreadableBatchException keyTooLarge() {
    return tooLarge("record " + index + " has a key of " + keySize + " bytes");
  }

  /// Whether the current record has a value. Its key is passed by then.
  public boolean hasValue() throws UnreadableBatchException {
    toValue();
    return valueSize >= 0;
  }

  /// Bytes of the key, -1 where there is none.
  public int keySize() {
    return keySize;
  }

  /// Bytes of the current record after its length field.
  public int recordSize() {
    return recordSize;
  }

  /// Where the current record ends, counted as [#bytesRead] counts.
  public long recordEnd() {
    return recordEnd;
  }

  /// Bytes of the current record's value; -1 where there is none. Its key is passed by then.
  public int valueSize() throws UnreadableBatchException {
    toValue();
    return valueSize;
  }

  /// The key's beginning. Before [#value], and instead of [#key].
  ///
  /// @param most bytes that the caller wants
  public byte @Nullable [] key(int most) throws UnreadableBatchException {
    return keySize < 0 ? null : read(keySize, most);
  }

  /// The value's beginning; null where there is none. Only once for a record.
  ///
  /// @param most bytes that the caller wants
  public byte @Nullable [] value(int most) throws UnreadableBatchException {
    toValue();
    byte[] value = valueSize < 0 ? null : read(valueSize, most);
    at = Stage.HEADERS;
    return value;
  }

  /// Gives the reader each header. Only once for a record, and after what else is wanted of it.
  public void headers(HeaderReader reader) throws UnreadableBatchException {
    readHeaders(reader);
  }

  /// How much has come out so far.
  public long bytesRead() {
    return content.position();
  }

  /// Copies the records that come now as they are, until it is called with null.
  public void copyTo(@Nullable OutputStream target) throws UnreadableBatchException {
    content.copyTo(target);
  }

  @Override
  public void close() {
    content.close();
  }
}
