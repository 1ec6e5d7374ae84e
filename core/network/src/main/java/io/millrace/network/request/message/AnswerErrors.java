package io.millrace.network.request.message;

import static java.lang.invoke.MethodType.methodType;

import io.millrace.network.request.traffic.LoopTraffic;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;
import org.jspecify.annotations.Nullable;

/// Counts the errors in Kafka's response messages, which have no common interface for them: the
/// message's own, and those of its topics, partitions, groups and so on.
public final class AnswerErrors {

  /// Parts of a list that are looked at: whoever asks for all topics is told of none that failed.
  private static final int MOST_PARTS = 64;

  /// Where a class of messages has its errors.
  ///
  /// @param code reads its own; null where it has none
  /// @param lists read its parts that have some
  private record Place(@Nullable MethodHandle code, List<MethodHandle> lists) {

    boolean isEmpty() {
      return code == null && lists.isEmpty();
    }
  }

  private static final ClassValue<Place> PLACES =
      new ClassValue<>() {
        @Override
        protected Place computeValue(Class<?> type) {
          try {
            return find(type);
          } catch (IllegalAccessException e) {
            throw new IllegalStateException("a message that cannot be read: " + type, e);
          }
        }
      };

  private AnswerErrors() {}

  private static Place find(Class<?> type) throws IllegalAccessException {
    MethodHandles.Lookup lookup = MethodHandles.publicLookup();
    MethodHandle code = null;
    List<MethodHandle> lists = new ArrayList<>();
    for (Method method : type.getDeclaredMethods()) {
      if (method.getParameterCount() > 0 || !Modifier.isPublic(method.getModifiers())) {
        continue;
      }
      if (method.getName().equals("errorCode") && method.getReturnType() == short.class) {
        code = lookup.unreflect(method).asType(methodType(short.class, Object.class));
      } else if (Collection.class.isAssignableFrom(method.getReturnType())) {
        Class<?> part = partOf(method.getGenericReturnType());
        if (part != null && part != type && !PLACES.get(part).isEmpty()) {
          lists.add(lookup.unreflect(method).asType(methodType(Collection.class, Object.class)));
        }
      }
    }
    return new Place(code, lists);
  }

  /// The messages that a list holds; null where it holds something else.
  private static @Nullable Class<?> partOf(@Nullable Type list) {
    if (list instanceof ParameterizedType of) {
      return of.getActualTypeArguments()[0] instanceof Class<?> part
              && Message.class.isAssignableFrom(part)
          ? part
          : null;
    }
    // Generated collections extend one of their parts.
    return list instanceof Class<?> collection ? partOf(collection.getGenericSuperclass()) : null;
  }

  public static void count(short api, ApiMessage answer, LoopTraffic traffic) {
    try {
      count(api, (Object) answer, PLACES.get(answer.getClass()), traffic);
    } catch (Throwable e) {
      throw new IllegalStateException("no errors in " + answer.getClass(), e);
    }
  }

  private static void count(short api, Object message, Place place, LoopTraffic traffic)
      throws Throwable {
    MethodHandle code = place.code();
    if (code != null) {
      short error = (short) code.invokeExact(message);
      if (error != 0) {
        traffic.onError(api, Errors.forCode(error));
      }
    }
    for (MethodHandle list : place.lists()) {
      Collection<?> parts = (Collection<?>) list.invokeExact(message);
      int left = MOST_PARTS;
      if (parts != null) {
        for (Object part : parts) {
          if (left-- == 0) {
            break;
          }
          count(api, part, PLACES.get(part.getClass()), traffic);
        }
      }
    }
  }
}
