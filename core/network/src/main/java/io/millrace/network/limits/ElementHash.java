package io.millrace.network.limits;

import java.lang.reflect.Constructor;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Readable;

/// The hash code of an array's element as Kafka's own class has it, from the element's bytes.
record ElementHash(Constructor<?> constructor, short version) {

  static ElementHash of(Class<?> element, short version) {
    try {
      return new ElementHash(element.getConstructor(Readable.class, short.class), version);
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(element + " cannot be read", e);
    }
  }

  int of(ByteBuffer bytes) {
    try {
      return constructor.newInstance(new ByteBufferAccessor(bytes), version).hashCode();
    } catch (ReflectiveOperationException _) {
      // The bytes are malformed: who decodes the request will say so.
      return 0;
    }
  }
}
