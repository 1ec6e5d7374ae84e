package io.millrace.acceptance.harness;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/// A test that plain `mvn verify` runs, if its part is `verify`. It may start the JDK's programs
/// and Millrace, and nothing else ([SystemPrograms]).
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Tag("smoke")
public @interface Smoke {}
