package io.millrace.server.api.metadata;

import io.millrace.network.request.wire.MalformedRequestException;
import io.millrace.network.request.wire.WireReader;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.Arrays;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.jspecify.annotations.Nullable;

/// The topics that a Metadata request asks for, read from its bytes whenever one is needed. As
/// objects, thousands of names would take twenty times as much. Belongs to one thread at a time.
final class AskedTopics extends AbstractList<MetadataRequestTopic> {

  private static final int FIRST_FLEXIBLE = 9;
  private static final int FIRST_WITH_IDS = 10;
  private static final int ID_BYTES = 16;
  private static final int LONGEST_NAME = 249;

  private final WireReader reader = new WireReader();
  private final ByteBuffer bytes;
  private final boolean compact;
  private final boolean withIds;

  /// Where each of them begins.
  private final int[] positions;

  /// Passes the topics that `in` is at.
  AskedTopics(WireReader in, short version, int count) {
    bytes = in.bytes();
    compact = version >= FIRST_FLEXIBLE;
    withIds = version >= FIRST_WITH_IDS;
    positions = new int[count];
    for (int i = 0; i < count; i++) {
      positions[i] = in.position();
      in.skip(withIds ? ID_BYTES : 0);
      int length = in.length(compact, 2);
      if (length > Short.MAX_VALUE || (length < 0 && !withIds)) {
        throw new MalformedRequestException("a topic name of " + length + " bytes");
      }
      in.skip(Math.max(0, length));
      if (compact) {
        in.skipTaggedFields();
      }
    }
  }

  private WireReader at(int index, int offset) {
    int position = positions[index] + offset;
    return reader.reset(bytes, position, bytes.limit() - position);
  }

  private WireReader atName(int index) {
    return at(index, withIds ? ID_BYTES : 0);
  }

  boolean hasName(int index) {
    return atName(index).length(compact, 2) >= 0;
  }

  @Nullable String name(int index) {
    return atName(index).nullableString(compact);
  }

  /// Whether it is a legal name that begins with a letter or a digit, as most do.
  boolean isPlain(int index) {
    WireReader name = atName(index);
    int length = name.length(compact, 2);
    if (length <= 0 || length > LONGEST_NAME || !isAlphanumeric(name.int8())) {
      return false;
    }
    for (int left = length - 1; left > 0; left--) {
      byte next = name.int8();
      if (!isAlphanumeric(next) && next != '.' && next != '_' && next != '-') {
        return false;
      }
    }
    return true;
  }

  private static boolean isAlphanumeric(byte b) {
    return (b >= 'a' && b <= 'z') || (b >= 'A' && b <= 'Z') || (b >= '0' && b <= '9');
  }

  /// Puts the bytes of the name.
  void copyName(int index, ByteBuffer out) {
    WireReader name = atName(index);
    int length = name.length(compact, 2);
    out.put(out.position(), bytes, name.position(), length).position(out.position() + length);
  }

  int nameLength(int index) {
    return atName(index).length(compact, 2);
  }

  boolean hasId(int index) {
    return withIds
        && (bytes.getLong(positions[index]) != 0 || bytes.getLong(positions[index] + 8) != 0);
  }

  Uuid id(int index) {
    return hasId(index) ? at(index, 0).uuid() : Uuid.ZERO_UUID;
  }

  /// The hash codes that several names have, in order. Only these names can be there twice.
  int[] sharedHashes() {
    int[] hashes = new int[size()];
    for (int i = 0; i < hashes.length; i++) {
      hashes[i] = nameHash(i);
    }
    Arrays.sort(hashes);
    int shared = 0;
    for (int i = 1; i < hashes.length; i++) {
      if (hashes[i] == hashes[i - 1]) {
        hashes[shared++] = hashes[i];
      }
    }
    return Arrays.copyOf(hashes, shared);
  }

  /// The hash code of a name as a string, which is only made where the name is not plain ASCII.
  int nameHash(int index) {
    int hash = 0;
    WireReader name = atName(index);
    for (int left = name.length(compact, 2); left > 0; left--) {
      byte next = name.int8();
      if (next < 0) {
        return String.valueOf(name(index)).hashCode();
      }
      hash = 31 * hash + next;
    }
    return hash;
  }

  @Override
  public MetadataRequestTopic get(int index) {
    return new MetadataRequestTopic().setTopicId(id(index)).setName(name(index));
  }

  @Override
  public int size() {
    return positions.length;
  }
}
