package io.millrace.concurrency;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a public static method that uses a class from several threads, and asserts the outcome. It
/// must pass in every explored schedule, and fail in one if the class is not synchronized.
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface Explores {
  /// The classes that threads share.
  Class<?>[] value();
}
