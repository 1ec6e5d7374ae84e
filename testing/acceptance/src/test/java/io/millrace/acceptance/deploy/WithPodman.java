package io.millrace.acceptance.deploy;

import io.millrace.acceptance.harness.Exclusive;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/// A test class whose methods may take a [Podman]. Exclusive classes share a JVM, so the image is
/// built once.
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Exclusive
@Tag("podman")
@ExtendWith(SharedPodman.class)
@interface WithPodman {}
